#include "actors/network/host/settings/queue_sizes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <variant>

#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/settings/host_settings.hpp"

namespace starling::actors {

queue_sizes queue_sizes_for(std::size_t model_bytes, std::size_t senders, std::size_t queue_max) {
  constexpr std::size_t rounds_queued = 3;
  constexpr std::size_t models_cached_max = 8;
  senders = std::max<std::size_t>(1, senders);
  const auto cache_max =
      std::max(queue_max, model_bytes * std::min(senders + 1, models_cached_max));
  return {std::max(queue_max, model_bytes * senders * rounds_queued),
          tensors_kept_max(model_bytes, senders, cache_max)};
}

std::size_t model_bytes_of(const plan& shared) {
  if (shared.dimension == 0) return shared.between_hosts->largest_message;
  const bool has_two_words = shared.weighted_sums && !shared.presence->has_unweighted_sums;
  const bool wide = has_two_words || shared.precision != messages::precision::float32;
  return shared.dimension * (wide ? sizeof(double) : sizeof(float));
}

void note_model_size(const plan& shared, const messages::content& sent) {
  if (shared.dimension != 0) return;
  std::uint64_t elements = 0;
  if (const auto* shards = std::get_if<messages::shard_list>(&sent)) elements = shards->elements;
  if (const auto* ranges = std::get_if<messages::range_list>(&sent)) elements = ranges->elements;
  const std::uint64_t bytes = elements * sizeof(float);
  auto& largest = shared.between_hosts->largest_message;
  for (auto seen = largest.load(); seen < bytes;) {
    if (largest.compare_exchange_weak(seen, bytes)) return;
  }
}

std::size_t senders_to(const plan& shared, std::size_t host) {
  const auto nodes = std::max(shared.nodes_here(), shared.home->nodes_of(host));
  const auto sampled = std::ceil(shared.options.rounds.sample * static_cast<double>(nodes));
  return static_cast<std::size_t>(sampled) + shared.graph->aggregators();
}

queue_sizes queue_sizes_to(const plan& shared, std::size_t host) {
  const auto queue_max = shared.options.hosts.queue_max;
  auto sizes = queue_sizes_for(model_bytes_of(shared), senders_to(shared, host), queue_max);
  // Without a dimension, the largest message so far may have been only a heartbeat.
  if (shared.dimension == 0 || shared.split) sizes.cache = std::max(sizes.cache, queue_max);
  return sizes;
}

}  // namespace starling::actors
