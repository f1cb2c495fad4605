#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <thread>

#include "actors/core/plan/pause_switch_driver.hpp"
#include "deploy/library/training.hpp"

namespace starling::deploy {

/// One run, and what other threads may do to it. `running_swarm` and the swarm's actor are two ways
/// to reach it; the former describes the functions.
class swarm_session {
 public:
  explicit swarm_session(training what, caf::actor_system* system = nullptr);

  /// Blocks; once. Throws: what `training::run` throws.
  run_result run();

  void stop();
  void pause();
  void resume() { pause_->resume(); }
  [[nodiscard]] round_model model() const;
  std::uint64_t observe(actors::round_callback observer);
  void remove_observer(std::uint64_t number);
  [[nodiscard]] std::size_t nodes();
  messages::result<added_nodes, std::string> add_nodes(std::size_t count);
  run_control::changed remove_node(messages::node_id node);
  [[nodiscard]] std::shared_ptr<run_control> control();

 private:
  enum class phase : unsigned char { preparing, running, ended };

  void enter(phase next);
  /// Waits while the swarm is prepared, except on the thread that does so.
  bool is_running();
  void note_prepared(const whole_run& all);
  void notify(const round_report& report);

  training training_;
  const bool has_peers_;  ///< In other processes.
  const std::shared_ptr<run_control> control_;
  const std::shared_ptr<actors::pause_switch> pause_ = std::make_shared<actors::pause_switch>();
  std::atomic<bool> stopping_ = false;

  mutable std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  phase phase_ = phase::preparing;
  std::thread::id thread_;
  round_model model_;
  std::shared_ptr<const optimizers::model> learned_;
  std::map<std::uint64_t, std::shared_ptr<actors::round_callback>> observers_;
  std::uint64_t observers_added_ = 0;

  std::mutex growing_;  // guards the following
  swarm_options options_;
  actors::plug_ins own_;
  std::string obstacle_;
  bool keeps_bound_ = true;
};

}  // namespace starling::deploy
