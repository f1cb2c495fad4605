#pragma once

#include <algorithm>
#include <cstddef>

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
  /// What a window may grow to on a fast and long link, where most of it is in the network.
  std::size_t long_window = 0;
};

inline memory_budget budget_for(const budget_terms& terms) {
  constexpr std::size_t automatic_min = std::size_t{64} << 20U;
  constexpr std::size_t automatic_max = std::size_t{512} << 20U;
  constexpr std::size_t automatic_models = 4;
  const auto peers = std::max<std::size_t>(1, terms.peers);
  memory_budget budget;
  budget.total = terms.buffer_max != 0 ? terms.buffer_max
                                       : std::clamp(automatic_models * terms.model_bytes,
                                                    automatic_min, automatic_max);
  budget.pool = budget.total / 8 * 5;
  // CAF has two buffers for each connection, and each may grow to a window.
  budget.window =
      std::clamp(budget.total / 8 / peers, memory_budget::window_min, memory_budget::window_max);
  constexpr std::size_t long_window_max = std::size_t{28} << 20U;  // a channel queues 32 MiB
  budget.long_window = terms.buffer_max != 0
                           ? budget.window
                           : std::clamp(budget.total / 2 / peers, budget.window, long_window_max);
  budget.cache = budget.total / 16 / peers;
  return budget;
}

}  // namespace starling::actors
