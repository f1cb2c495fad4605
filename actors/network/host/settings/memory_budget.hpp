#pragma once

#include <cstddef>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/bulk/cache_limits.hpp"

namespace starling::actors {

/// What the division of `hosts.buffer_max` depends on. All hosts of a swarm have the same.
struct budget_terms {
  std::size_t buffer_max = 0;   ///< Bytes; 0: by the model's size.
  std::size_t model_bytes = 0;  ///< 0: unknown.
  std::size_t peers = 1;        ///< The other hosts of the swarm.
};

/// How a host divides the memory that it spends on moving tensors, in bytes. A peer more makes
/// the share of each smaller, not the total larger.
struct memory_budget {
  /// A receiver returns credit in steps, so a smaller window could stall.
  static constexpr std::size_t window_min = std::size_t{2} << 20U;
  static constexpr std::size_t window_max = std::size_t{8} << 20U;

  std::size_t total = 0;
  std::size_t pool = 0;    ///< Freed tensors that are kept for reuse.
  std::size_t window = 0;  ///< The credit of each peer: what may be in transit to it.
  std::size_t cache = 0;   ///< Tensors remembered for each peer and direction.
};

memory_budget budget_for(const budget_terms& terms);
/// Of a host in this run. Without a dimension, the largest message so far stands for the model.
memory_budget budget_of(const plan& shared);
/// What the connection to `host` remembers: its share of the budget, but no more than three rounds,
/// and no fewer tensors than may be on their way to several nodes at once.
cache_limits cache_limits_to(const plan& shared, std::size_t host);

}  // namespace starling::actors
