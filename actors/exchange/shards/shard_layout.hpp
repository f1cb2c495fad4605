#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

/// The nodes that may own shards: at most one of each host.
struct shard_owners {
  std::vector<messages::node_id> nodes;  ///< Ascending. An owner's position here is its `host`.
  /// Owners apply the server step and keep its moments. Otherwise every node applies it.
  bool take_server_step = false;

  [[nodiscard]] std::optional<std::size_t> host_of(messages::node_id node) const;
};

/// The first node of each host that is neither an observer nor a guest slot. Without hosts, all.
[[nodiscard]] std::vector<messages::node_id> owner_nodes(const swarm_options& options);

/// How an update is cut into shards, and the public order in which hosts own each of them. The
/// hosts of rank 0 to 2f are a shard's regular owners; the later ones replace those that are lost.
struct shard_layout {
  /// Bounds a shard list at 32 KiB.
  static constexpr std::size_t shards_max = 1024;

  std::size_t elements = 0;
  std::size_t hosts = 1;
  std::size_t byzantine = 0;  ///< f; 2f + 1 is at most `hosts`.

  /// One for each host, or fewer if the update is very short.
  [[nodiscard]] std::uint32_t shards() const;
  [[nodiscard]] std::size_t owners() const { return 2 * byzantine + 1; }
  /// A multiple of `tensor::slice_alignment`, so that a shard is a view.
  [[nodiscard]] std::size_t begin(std::uint32_t shard) const;
  [[nodiscard]] std::size_t size(std::uint32_t shard) const;
  [[nodiscard]] messages::tensor slice(const messages::tensor& whole, std::uint32_t shard) const;
  /// Whether `values` can be that shard: float32, and of its size.
  [[nodiscard]] bool fits(const messages::tensor& values, std::uint32_t shard) const;

  [[nodiscard]] std::size_t host(std::uint32_t shard, std::size_t rank) const;
  [[nodiscard]] std::size_t rank(std::uint32_t shard, std::size_t of_host) const;
  /// The shards of which a host is a regular owner, ascending.
  [[nodiscard]] std::vector<std::uint32_t> owned_by(std::size_t of_host) const;
};

}  // namespace starling::actors
