#pragma once

#include <string>

#include "messages/types/result.hpp"
#include "optimizers/options.hpp"

namespace starling::deploy {

/// Reads a value of `strategy.device`, such as `cuda:1`, into `device` and `device_number`.
///
/// Errors: one sentence with the accepted values.
messages::result<strategy::local_work, std::string> parse_device(const std::string& name);

}  // namespace starling::deploy
