#pragma once

#include <array>
#include <deque>
#include <optional>
#include <vector>

#include "actors/core/reports/effects.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// What a stage knows of the others in its pipeline, and what it may have to send them again.
class pipeline_peers {
 public:
  /// A stage that has waited so long asks the others where they are.
  static constexpr messages::duration ask_after = std::chrono::milliseconds(500);
  static constexpr std::size_t checkpoints_max = 64;

  /// `start`: above 0, and above that of any earlier start of this stage.
  pipeline_peers(messages::node_id self, std::size_t parts, std::uint64_t start);

  /// The owner keeps its position up to date here.
  messages::stage_status& own() { return all_[part_]; }
  /// The sum of all stages' starts, so any restart begins a new one; 0 until all have been heard.
  [[nodiscard]] std::uint64_t attempt() const { return all_[part_].attempt; }
  [[nodiscard]] bool has(messages::node_id node) const { return node.value - first_ < all_.size(); }
  [[nodiscard]] messages::node_id neighbour(bool next) const;

  /// Returns whether the sender has moved on since its last status.
  bool hear(messages::node_id from, const messages::stage_status& status);
  /// Sends the own status, and the first packets that the stage has lacked for a while.
  void answer(messages::node_id to, messages::time_point now, effects& out);
  /// Sends the own status to all if it has changed, or if it asks for theirs.
  void announce(bool asks, effects& out);
  void send(messages::stage_packet packet, effects& out);
  /// When a pass begins, nobody needs the packets of the one before.
  void forget_packets() { sent_ = {}; }

  [[nodiscard]] bool are_ready(std::uint64_t pass) const;
  /// Whether a stage has gone beyond the pass without running it to its end.
  [[nodiscard]] bool has_skipped(std::uint64_t pass) const;
  /// The latest that all have, or that of round 0; none until all have begun this attempt.
  [[nodiscard]] std::optional<messages::stage_checkpoint> common_checkpoint() const;

 private:
  struct sent_packet {
    messages::stage_packet what;
    std::optional<messages::time_point> again_at{};  ///< Set when it is first missed.
    messages::duration pause = ask_after / 2;
  };

  void post(messages::node_id to, messages::content what, effects& out) const;

  std::uint32_t first_;
  std::size_t part_;
  std::vector<messages::stage_status> all_;
  std::tuple<std::uint64_t, std::uint64_t, bool> announced_{};
  std::array<std::deque<sent_packet>, 2> sent_;  ///< Forward, backward.
};

}  // namespace starling::actors
