#include "actors/exchange/shards/shard_layout.hpp"

#include <algorithm>

namespace starling::actors {

using messages::node_id;
using messages::tensor;

std::optional<std::size_t> shard_owners::host_of(node_id node) const {
  const auto at = std::lower_bound(nodes.begin(), nodes.end(), node);
  if (at == nodes.end() || *at != node) return std::nullopt;
  return static_cast<std::size_t>(at - nodes.begin());
}

std::vector<node_id> owner_nodes(const swarm_options& options) {
  std::vector<node_id> nodes;
  if (options.hosts.list.empty()) {
    for (std::uint32_t i = 0; i < options.nodes; ++i) nodes.push_back({i});
  }
  std::size_t first = 0;
  for (const auto& host : options.hosts.list) {
    const bool owns = host.nodes > 0 && host.role != host_role::observer && !host.is_seat();
    if (owns && first < options.nodes) nodes.push_back({static_cast<std::uint32_t>(first)});
    first += host.nodes;
  }
  return nodes;
}

std::uint32_t shard_layout::shards() const {
  const auto count = std::min({elements / tensor::slice_alignment, hosts, shards_max});
  return static_cast<std::uint32_t>(std::max<std::size_t>(count, 1));
}

std::size_t shard_layout::begin(std::uint32_t shard) const {
  const auto blocks = (elements + tensor::slice_alignment - 1) / tensor::slice_alignment;
  return std::min(elements, shard * blocks / shards() * tensor::slice_alignment);
}

std::size_t shard_layout::size(std::uint32_t shard) const {
  return begin(shard + 1) - begin(shard);
}

tensor shard_layout::slice(const tensor& whole, std::uint32_t shard) const {
  return whole.slice(begin(shard), size(shard));
}

bool shard_layout::fits(const tensor& values, std::uint32_t shard) const {
  return values.size() == size(shard) && values.precision() == messages::precision::float32;
}

std::size_t shard_layout::host(std::uint32_t shard, std::size_t rank) const {
  return (shard * hosts / shards() + rank) % hosts;
}

std::size_t shard_layout::rank(std::uint32_t shard, std::size_t of_host) const {
  return (of_host + hosts - host(shard, 0)) % hosts;
}

std::vector<std::uint32_t> shard_layout::owned_by(std::size_t of_host) const {
  std::vector<std::uint32_t> owned;
  for (std::uint32_t shard = 0; shard < shards(); ++shard) {
    if (rank(shard, of_host) < owners()) owned.push_back(shard);
  }
  return owned;
}

}  // namespace starling::actors
