#pragma once

#include <vector>

#include "actors/core/compatibility/table.hpp"

namespace starling::actors::features {

/// Adds the rows about secure aggregation.
void reject_buckets(std::vector<incompatibility>& rows);
void warn_with_buckets(std::vector<incompatibility>& rows);

}  // namespace starling::actors::features
