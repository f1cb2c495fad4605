#pragma once

#include <vector>

#include "actors/core/compatibility/table.hpp"

namespace starling::actors::features {

/// Appends the rows that reject `exchange.shards: on` where it cannot work.
void reject_shards(std::vector<incompatibility>& rows);

}  // namespace starling::actors::features
