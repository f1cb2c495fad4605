#include "actors/network/host/settings/memory_budget.hpp"

#include <algorithm>

#include "actors/network/host/settings/queue_sizes.hpp"

namespace starling::actors {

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
