#pragma once

#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// What one step of a sharded round knows about the swarm.
struct shard_context {
  messages::node_id self;
  std::span<const messages::node_id> owners;  ///< By host.
  /// Whether a node is known not to answer in this round.
  std::function<bool(messages::node_id)> absent;
  messages::time_point now;
  /// After this long without progress, requests are repeated. 0: never.
  messages::duration retry{};
  /// After this long without progress, the owners that are waited for are replaced.
  messages::duration silence{};
  bool paused = false;  ///< The time since the last step does not count as waiting.
};

/// What one step of a sharded round sends and rejects. The node itself may be a recipient.
struct shard_outbox {
  std::vector<std::pair<messages::node_id, messages::content>> direct;
  std::vector<messages::content> to_all;
  std::vector<refused_proposal> rejected;

  void send(messages::node_id to, messages::content what) {
    direct.emplace_back(to, std::move(what));
  }
};

}  // namespace starling::actors
