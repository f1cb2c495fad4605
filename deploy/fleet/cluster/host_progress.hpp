#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "messages/types/time.hpp"

namespace starling::deploy {

/// How one host of a run stands with the engine.
struct host_progress {
  enum class stage : unsigned char {
    queued,   ///< It waits to be started, or to be started again.
    blocked,  ///< It cannot start as it is, as with an image that cannot be pulled.
    running,
    succeeded,
    failed,
    stopped,  ///< The engine will not start it again, though it has not failed.
  };
  static constexpr std::array<std::string_view, 6> stage_names{"queued",    "blocked", "running",
                                                               "succeeded", "failed",  "stopped"};

  stage now = stage::stopped;
  std::string place{};   ///< The machine.
  std::string reason{};  ///< In the engine's words.
  std::optional<int> status{};
  std::size_t restarts = 0;

  [[nodiscard]] bool has_ended() const { return now >= stage::succeeded; }
  [[nodiscard]] std::string_view stage_name() const {
    return stage_names[static_cast<std::size_t>(now)];
  }
  bool operator==(const host_progress&) const = default;
};

/// Decides when a run is over, so that the hosts that are left are to be stopped.
class run_watch {
 public:
  /// For a host that has missed the end, or waits for a last scrape of its metrics.
  static constexpr std::chrono::minutes latecomers_within{3};

  [[nodiscard]] bool is_over(std::span<const host_progress> hosts, messages::time_point now);

 private:
  bool has_any_run_ = false;
  std::optional<messages::time_point> first_success_;
};

/// What one start of a Slurm job leaves to the next.
struct job_history {
  std::size_t crashes = 0;
  std::size_t idle_starts = 0;  ///< In a row, the time limit has come before a further round.
  std::uint64_t rounds = 0;
};

enum class job_step : unsigned char {
  end,
  requeue,
  give_up_after_crashes,
  give_up_for_lack_of_time,
};

inline constexpr std::size_t cluster_restarts_max = 3;

/// What follows a start of a Slurm job. `was_warned`: of its time limit. `rounds`: closed so far.
job_step after_start(std::span<const host_progress> hosts, bool was_warned, std::uint64_t rounds,
                     job_history& history);

}  // namespace starling::deploy
