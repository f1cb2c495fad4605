#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>

#include "actors/exchange/shards/shard_layout.hpp"
#include "optimizers/core/server/server_step.hpp"

namespace starling::actors {

class archive;

/// The server optimizer's moments of the shards that one node aggregates, as in the first stage of
/// ZeRO (Rajbhandari et al. 2020).
class shard_moments {
 public:
  /// Empty for a shard that is new to this node: its moments start from zero.
  [[nodiscard]] optimizers::server_memory& of(std::size_t fragment, std::uint32_t shard) {
    return held_[{fragment, shard}];
  }
  /// Copies the `owned` shards out of moments that cover the whole fragment.
  void split(std::size_t fragment, const optimizers::server_memory& whole,
             const shard_layout& layout, std::span<const std::uint32_t> owned);
  /// Forgets the shards of a fragment that `kept` rejects.
  void retain(std::size_t fragment, const std::function<bool(std::uint32_t)>& kept);

  [[nodiscard]] bool empty() const { return held_.empty(); }
  [[nodiscard]] std::size_t bytes() const;
  void exchange(archive& a);

 private:
  std::map<std::pair<std::uint64_t, std::uint32_t>, optimizers::server_memory> held_;
};

}  // namespace starling::actors
