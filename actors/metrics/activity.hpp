#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "messages/types/time.hpp"

namespace starling::actors {

enum class run_phase : unsigned char { training, aggregation, transfer, waiting };
inline constexpr std::array<std::string_view, 4> run_phase_names{"training", "aggregation",
                                                                 "transfer", "waiting"};

/// `idle`: connected, and not known to work. `unknown`: the two hosts have no link of their own.
enum class peer_state : unsigned char { computing, transferring, gone, idle, unknown };
inline constexpr std::array<std::string_view, 5> peer_state_names{"computing", "transferring",
                                                                  "gone", "idle", "unknown"};

/// What a process does at one moment.
struct activity_sample {
  struct peer {
    peer_state state = peer_state::unknown;
    bool is_awaited = false;
  };
  bool trains = false;
  bool aggregates = false;
  std::vector<peer> peers{};  ///< By host; empty in one process.
};

/// Turns samples into the present phase, since when it lasts, and totals. Not thread-safe.
class activity {
 public:
  struct peer {
    peer_state state = peer_state::unknown;
    std::optional<messages::time_point> awaited_since{};
    messages::duration waited{};
  };

  explicit activity(messages::time_point now) : last_(now), phase_began_(now), round_began_(now) {}

  /// The time since the last sample counts for this one.
  void add(const activity_sample& sample, messages::time_point now);
  /// Every wait begins anew.
  void close_round(messages::time_point now);

  [[nodiscard]] run_phase phase() const { return phase_; }
  [[nodiscard]] messages::time_point phase_began() const { return phase_began_; }
  [[nodiscard]] messages::time_point round_began() const { return round_began_; }
  [[nodiscard]] messages::duration time_in(run_phase phase) const {
    return totals_[static_cast<std::size_t>(phase)];
  }
  [[nodiscard]] const std::vector<peer>& peers() const { return peers_; }
  /// Whether this process trains, or any host is known to compute or to transfer.
  [[nodiscard]] bool has_work() const;

 private:
  messages::time_point last_;
  run_phase phase_ = run_phase::waiting;
  bool has_aggregated_ = false;  ///< In the last sample.
  messages::time_point phase_began_;
  messages::time_point round_began_;
  std::array<messages::duration, run_phase_names.size()> totals_{};
  std::vector<peer> peers_;
};

}  // namespace starling::actors
