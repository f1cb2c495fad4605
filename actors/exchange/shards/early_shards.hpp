#pragma once

#include <cstddef>
#include <map>
#include <tuple>
#include <vector>

#include "actors/exchange/shards/shard_layout.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Messages of sharded rounds that have not begun at this node.
class early_shards {
 public:
  /// Of each sender; a later round displaces the earliest.
  static constexpr std::size_t rounds_max = 3;
  /// Of one sender and round: an update, a result, a hash and a request for each shard.
  static constexpr std::size_t messages_max = 4 * shard_layout::shards_max + 1;

  /// Drops the message if its sender has sent too many for that round, or tensors of more than two
  /// updates of `elements`. It can be requested again. `elements` 0: unknown.
  void keep(const messages::letter& message, messages::round_number round, std::size_t elements);
  /// Removes and returns those of `round`, by sender, and forgets those of earlier rounds.
  [[nodiscard]] std::vector<messages::letter> take(messages::round_number round);

  static auto saved_fields(auto& self) { return std::tie(self.kept_); }

 private:
  struct batch {
    std::vector<messages::letter> received;
    std::size_t elements = 0;

    static auto saved_fields(auto& self) { return std::tie(self.received, self.elements); }
  };
  std::map<messages::node_id, std::map<messages::round_number, batch>> kept_;
};

}  // namespace starling::actors
