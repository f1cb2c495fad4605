#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/checkpoint/saved_progress.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// What a backup root needs to continue after a round: docs/protocols/failover.md.
struct root_state {
  std::uint64_t term = 0;
  std::uint64_t round = 0;
  messages::tensor model{};
  /// By aggregator: a round of its rule, and what its jury remembers.
  std::map<messages::node_id, std::pair<messages::round_number, std::vector<std::byte>>> memories{};
  evaluated_round best{};
  std::uint64_t without_improvement = 0;
  std::map<std::string, std::string> notes{};  ///< As in a checkpoint.
  std::optional<std::uint8_t> stopped_by{};    ///< A `stop_reason`: `model` is then the result.

  static auto saved_fields(auto& self) {
    return std::tie(self.term, self.round, self.model, self.memories, self.best,
                    self.without_improvement, self.notes, self.stopped_by);
  }
};

/// A period in which this host has the root of a tree with backup roots.
struct root_term {
  std::uint64_t number = 0;
  std::shared_ptr<const root_state> from{};   ///< Null: the run begins as it would without backups.
  std::atomic<std::uint64_t> opens_until{0};  ///< The last round that the root may begin.
  std::atomic<bool> result_agreed{false};
};

}  // namespace starling::actors
