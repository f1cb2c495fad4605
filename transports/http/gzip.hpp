#pragma once

#include <string>
#include <string_view>

namespace starling::transports {

/// What gunzip reads; empty where there is no memory for it.
std::string gzip(std::string_view text);

}  // namespace starling::transports
