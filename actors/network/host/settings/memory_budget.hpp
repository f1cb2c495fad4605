#pragma once

#include <cstddef>

#include "actors/core/plan/buffer_budget.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/network/host/bulk/cache_limits.hpp"

namespace starling::actors {

/// Of a host in this run. Without a dimension, the largest message so far stands for the model.
memory_budget budget_of(const plan& shared);
/// What the connection to `host` remembers: its share of the budget, but no more than three rounds,
/// and no fewer tensors than may be on their way to several nodes at once.
cache_limits cache_limits_to(const plan& shared, std::size_t host);

}  // namespace starling::actors
