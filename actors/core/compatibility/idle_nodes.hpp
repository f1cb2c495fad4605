#pragma once

#include <string>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Why the nodes that work in some round, `from` or later, are too few for the run or for the bound
/// of its rule; empty if they always suffice. Only the effect of idle nodes counts.
[[nodiscard]] std::string too_few_working(const plan& run, messages::round_number from);

}  // namespace starling::actors
