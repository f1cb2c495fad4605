#pragma once

#include <optional>
#include <string>

#include "optimizers/programs/analysis/disclosure.hpp"

namespace starling::programs {

/// Why masks, or else `program.noise`, would not cover what leaves a site's part; nothing if they
/// do.
[[nodiscard]] std::optional<std::string> why_not_covered(const disclosure& leaves, bool is_masked);

}  // namespace starling::programs
