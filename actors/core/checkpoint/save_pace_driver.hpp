#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "actors/core/plan/round_gate.hpp"
#include "messages/types/strong.hpp"
#include "messages/types/time.hpp"

// Saving has two costs. Members copy their states to the monitor after some rounds, the kept ones,
// so that a stop can write the latest. And the monitor writes a kept round to the disk now and
// then. Both are measured, and each stays within a share of the time.

namespace starling::actors {

struct save_pace_options {
  /// Between two writes, unless their cost asks for more. None: the run does not write by time.
  std::optional<messages::duration> interval{};
  double write_share = 0.01;
  double copy_share = 0.01;        ///< 1: every round is kept.
  messages::duration allowance{};  ///< Every round is kept until the copies have taken so long.
  double copy_seconds_guess = 0;   ///< Of one round, until a copy has been measured.
  double write_seconds_guess = 0;  ///< Likewise of one checkpoint.
};

/// Chooses the rounds that are kept and written. Safe to use from any thread.
class save_pace {
 public:
  save_pace(save_pace_options options, std::function<messages::time_point()> clock);

  [[nodiscard]] messages::time_point now() const { return clock_(); }

  /// Whether a member that has last saved after round `saved` does so after round `r`. The answer
  /// does not change once a member has begun `r`.
  [[nodiscard]] bool keeps(messages::round_number saved, messages::round_number r) const;
  [[nodiscard]] bool keeps(messages::round_number r) const { return keeps(r, r); }

  /// A member has copied its state since `began`.
  void count_copy(messages::time_point began);
  /// The monitor has assembled or written a checkpoint since `began`.
  void count_write(messages::time_point began);

  /// Adapts the rounds that nobody has begun. Returns whether round `r` is to be written.
  /// `is_written`: it is anyway, by `checkpoint.every`.
  [[nodiscard]] bool round_closed(messages::round_number r, bool is_written, round_gate& gate);

  /// Asked again and again once the run is to stop. False while a kept round is about to close, for
  /// at most ten seconds.
  [[nodiscard]] bool may_stop(round_gate& gate);

 private:
  struct pending_stop {
    std::uint64_t after_round;
    messages::time_point at_latest;
  };

  [[nodiscard]] std::uint64_t stride_in(std::uint64_t round) const;
  [[nodiscard]] std::uint64_t affordable_stride(double round_seconds) const;
  [[nodiscard]] bool is_write_due(messages::time_point now) const;
  [[nodiscard]] double seconds_per_round() const;

  save_pace_options options_;
  std::function<messages::time_point()> clock_;
  mutable std::mutex mutex_;
  /// By the round from which it holds. Powers of two, so that hosts keep rounds in common.
  /// Empty until it is first needed, because only then is the length of a round known.
  mutable std::map<std::uint64_t, std::uint64_t> strides_;
  messages::time_point last_closed_;
  messages::time_point last_write_;
  std::uint64_t closed_round_ = 0;
  std::uint64_t rounds_kept_ = 0;
  std::optional<double> round_seconds_;  ///< A moving mean.
  double copy_seconds_ = 0;              ///< Of all kept rounds.
  double write_seconds_;                 ///< Of the last checkpoint.
  std::optional<pending_stop> stop_;
};

}  // namespace starling::actors
