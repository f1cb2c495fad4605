#pragma once

#include <string>
#include <vector>

#include "optimizers/programs/analysis/types.hpp"

namespace starling::programs {

/// The place of every value of a valid, inlined program. What depends on constants alone is at
/// `anywhere`. Throws: program_error of kind `place`.
place_table infer_places(const std::vector<node>& nodes);

/// Where a node runs that is neither an exchange nor a loop.
std::string place_of(const node& which, const place_table& places);

/// The two ends of an exchange.
std::string sender_of(const node& exchange, const place_table& places);
std::string receiver_of(const node& exchange);

}  // namespace starling::programs
