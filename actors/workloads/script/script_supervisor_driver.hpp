#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/core/supervisor/restart_policy.hpp"
#include "actors/workloads/script/script_process_driver.hpp"

namespace starling::actors {

/// Replaces the process of one node's script when it crashes, restores the state that the script
/// has last saved, and repeats the request.
///
/// The node's actor keeps running meanwhile. So the round is not lost, and neither is what the
/// actor holds: the model, personal layers, error feedback and the count of private steps.
///
/// Calls throw as those of `script_process` do. Thread safety: calls take turns.
class script_supervisor {
 public:
  using saved_state = std::shared_ptr<const std::vector<std::byte>>;

  struct options {
    supervision_options limits{.restarts_max = 0};
    std::filesystem::path file{};  ///< The script, which is not restarted once it has been edited.
    /// Returns a new process that has answered "start". Throws `script_crash` if it does not.
    std::function<std::shared_ptr<script_process>()> start_again{};
  };

  struct history {
    std::size_t restarts = 0;
    bool has_lost_state = false;
  };

  script_supervisor(std::shared_ptr<script_process> first, std::shared_ptr<script_group> group,
                    options how);

  /// Asks to evaluate or to save.
  script_process::answer ask(const nlohmann::json& question,
                             std::span<const std::byte> payload = {},
                             optimizers::private_steps* steps = nullptr);
  /// Asks to train, after which the saved state is out of date. Until the script has trained a
  /// round, it is not restarted: such a failure is nearly always a mistake that would recur.
  script_process::answer ask_for_round(const nlohmann::json& question,
                                       std::span<const std::byte> payload,
                                       optimizers::private_steps* steps);
  /// Returns the script's state, and keeps it for a restart.
  saved_state save(const nlohmann::json& question);
  void restore(saved_state state);

  /// The present one, for requests that are not repeated.
  [[nodiscard]] std::shared_ptr<script_process> process() const;
  [[nodiscard]] history past() const;

 private:
  /// Reports the restart; beyond the limits, ends the run instead.
  void admit_restart(const script_crash& crash, std::size_t attempt);
  void replace_process();
  [[nodiscard]] std::string what_is_restored() const;

  std::shared_ptr<script_group> group_;
  options how_;
  std::string source_;  ///< Of the script, at the run's start.
  restart_policy policy_;

  std::recursive_mutex turn_;  // guards what follows, for a whole call
  saved_state saved_;
  std::size_t rounds_since_save_ = 0;
  bool has_done_round_ = false;

  mutable std::mutex mutex_;  // guards what follows, and is never held during a request
  std::shared_ptr<script_process> process_;
  history past_;
};

}  // namespace starling::actors
