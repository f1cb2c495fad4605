#pragma once

#include <string>
#include <string_view>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// The closing block: some lines of label and value, without colours or control characters.
std::string summary(const run_result& result, std::string_view diagnosis = {});

}  // namespace starling::deploy
