#pragma once

#include <vector>

#include "actors/core/compatibility/table.hpp"

namespace starling::actors::features {

/// The rows of the table that concern reinforcement learning. They precede the general rows, whose
/// reasons speak of data.
void reject_with_reinforcement(std::vector<incompatibility>& rows);
void warn_with_reinforcement(std::vector<incompatibility>& rows);

}  // namespace starling::actors::features
