#include "actors/network/host/settings/memory_budget.hpp"

#include <algorithm>

#include "actors/network/host/settings/queue_sizes.hpp"

namespace starling::actors {

memory_budget budget_for(const budget_terms& terms) {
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
  budget.cache = budget.total / 16 / peers;
  return budget;
}

memory_budget budget_of(const plan& shared) {
  const auto& hosts = shared.options.hosts;
  return budget_for({hosts.buffer_max, model_bytes_of(shared), hosts.list.size() - 1});
}

cache_limits cache_limits_to(const plan& shared, std::size_t host) {
  constexpr std::size_t interleaved_max = 8;
  const bool several = std::max(shared.nodes_here(), shared.home->nodes_of(host)) > 1;
  return {std::min(budget_of(shared).cache, queue_sizes_to(shared, host).cache),
          several ? std::clamp<std::size_t>(senders_to(shared, host), 1, interleaved_max) : 1};
}

}  // namespace starling::actors
