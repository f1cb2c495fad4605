#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "actors/core/control/run_control.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/run_event.hpp"
#include "actors/core/reports/run_result.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/running_swarm.hpp"

namespace starling {

namespace deploy {
class whole_run;
struct host_command;
}  // namespace deploy

/// What `training::run` throws where the run is over and a file that it was to leave could not be
/// written: the result is here.
class unwritten : public std::runtime_error {
 public:
  unwritten(run_result result, const std::string& why)
      : std::runtime_error(why), result_(std::make_shared<const run_result>(std::move(result))) {}
  [[nodiscard]] const run_result& result() const { return *result_; }

 private:
  std::shared_ptr<const run_result> result_;
};

/// A run that is about to start: set its bounds, say what else it is to do, and call `run`.
///
/// Of a temporary each step gives the training itself, not a reference to what is gone soon.
class training {
 public:
  training(swarm_options options, actors::plug_ins own, actors::run_settings settings);
  training(const training&);
  training(training&&) noexcept;
  training& operator=(const training&);
  training& operator=(training&&) noexcept;
  ~training();

  training& max_rounds(std::uint64_t rounds) &;
  /// The budget of a search, which makes it a shared one. Only a `max_rounds` then limits the
  /// rounds.
  training& max_evaluations(std::uint64_t calls) &;
  /// Ends a search at this value or below.
  training& target(double value) &;
  /// Of each call of the objective, which makes the search a shared one.
  training& time_limit(std::chrono::microseconds limit) &;
  training& until_loss_below(double loss) &;
  training& until_accuracy(double accuracy) &;
  /// Ends reinforcement learning when the mean return of an evaluation reaches this.
  training& until_return(double mean_return) &;
  /// Ends the run when no evaluated round has been better than the best by `min_delta` for so many
  /// rounds; the result is the best one's model.
  training& patience(std::uint64_t rounds, double min_delta = 0) &;
  /// Called after each closed round, one at a time, on a thread of the runtime. What it throws ends
  /// the run, and `run` throws it. Each call adds an observer; an empty callback removes them all.
  training& on_round(actors::round_callback callback) &;
  /// Adds figures of the program's own to rounds, results, report and Prometheus.
  training& own_metrics(actors::own_metrics metrics) &;
  /// One thread and a simulated clock: the same seed gives the same trace.
  training& virtual_time(bool on = true) &;
  /// Scheduler threads; 0: one per core.
  training& threads(std::size_t count) &;
  /// Ends the run when the flag becomes true, for example from a signal handler.
  training& stop_when(const std::atomic<bool>& flag) &;

  /// Serves Prometheus metrics at HOST:PORT while it runs; port 0 picks one, which `on_news` tells.
  training& metrics(std::string host_port) &;
  /// Adds the run to a collector of <starling/metrics.hpp>, for the application's own exposer.
  training& collect_metrics(std::shared_ptr<metrics_collector> into) &;
  /// Writes down the state of all nodes after every so many rounds, in place of the one before.
  /// `key`: a key file that seals it; empty: it is in the clear.
  training& checkpoint(std::filesystem::path file, std::uint64_t every = 1,
                       std::filesystem::path key = {}) &;
  /// Goes on from a checkpoint of the same swarm.
  training& resume(std::filesystem::path from) &;
  /// Writes report.html, run.json, the model and more into a folder when the run is over.
  training& report(std::filesystem::path folder) &;
  /// Signs that folder with a key from `starling keygen`, instead of a one-time key. A host always
  /// signs with its own.
  training& signing_key(std::filesystem::path key_file) &;
  /// Makes the bytes of that folder's model.safetensors, for a model whose layout only the program
  /// knows. A file that is written there after the run would not be signed.
  training& model_file(std::function<std::string(const run_result&)> make) &;
  /// Makes further files of the report, by name, before it is signed.
  training& report_files(
      std::function<std::map<std::string, std::string>(const run_result&)> make) &;
  /// All nodes begin with the model of an earlier run: its report folder or model.safetensors.
  training& start_from(std::filesystem::path model) &;
  /// For strategies that load a trained model themselves: the privacy spent on it then counts, and
  /// it competes under `patience`.
  training& started_from(const std::filesystem::path& model) &;
  /// This process is one of the swarm's `hosts`, as `starling node` is:
  /// `as_host("ant", {.key = "ant.key"})`.
  training& as_host(std::string name, deploy::host_flags how) &;
  /// Lets programs on the hosts of a swarm tell each other things while it runs; see
  /// <starling/topics.hpp>.
  training& topics(std::shared_ptr<class topics> said) &;
  /// Told what is found, assumed or goes wrong without ending the run; on any thread.
  training& on_news(std::function<void(const run_news&)> callback) &;
  /// Gets the news, the rounds and the end as typed events, on any thread.
  training& on_event(std::function<void(const run_event&)> callback) &;
  training& pace_checkpoints(checkpoint_pace pace) &;

  training max_rounds(std::uint64_t rounds) &&;
  training max_evaluations(std::uint64_t calls) &&;
  training target(double value) &&;
  training time_limit(std::chrono::microseconds limit) &&;
  training until_loss_below(double loss) &&;
  training until_accuracy(double accuracy) &&;
  training until_return(double mean_return) &&;
  training patience(std::uint64_t rounds, double min_delta = 0) &&;
  training on_round(actors::round_callback callback) &&;
  training own_metrics(actors::own_metrics metrics) &&;
  training virtual_time(bool on = true) &&;
  training threads(std::size_t count) &&;
  training stop_when(const std::atomic<bool>& flag) &&;
  training metrics(std::string host_port) &&;
  training collect_metrics(std::shared_ptr<metrics_collector> into) &&;
  training checkpoint(std::filesystem::path file, std::uint64_t every = 1,
                      std::filesystem::path key = {}) &&;
  training resume(std::filesystem::path from) &&;
  training report(std::filesystem::path folder) &&;
  training signing_key(std::filesystem::path key_file) &&;
  training model_file(std::function<std::string(const run_result&)> make) &&;
  training report_files(
      std::function<std::map<std::string, std::string>(const run_result&)> make) &&;
  training start_from(std::filesystem::path model) &&;
  training as_host(std::string name, deploy::host_flags how) &&;
  training topics(std::shared_ptr<class topics> said) &&;
  training on_news(std::function<void(const run_news&)> callback) &&;
  training on_event(std::function<void(const run_event&)> callback) &&;
  training pace_checkpoints(checkpoint_pace pace) &&;

  /// To change the rule or where the particles are while it runs, for example from `on_round`. It
  /// serves `run` of this object: a copy has its own, and so has the handle from `start`.
  [[nodiscard]] std::shared_ptr<run_control> control() const { return control_; }
  [[nodiscard]] const swarm_options& options() const { return options_; }

  /// Blocks until the run is over. Throws: invalid_swarm, before it begins; unwritten, after it.
  run_result run();
  /// Starts a copy of this run in the background, and returns at once.
  [[nodiscard]] running_swarm start() const;
  /// Starts a copy of this run in a `caf::actor_system`, and returns its `swarm_actor`. Any
  /// subscribers get all events from the first round on. Needs <starling/actor.hpp>.
  template <class System, class... Subscribers>
  [[nodiscard]] auto spawn(System& system, const Subscribers&... subscribers) const {
    return spawn_training(*this, system, {subscribers...});
  }

 private:
  friend class deploy::swarm_session;
  friend struct deploy::host_command;
  /// `on_ready` is called before the first round.
  run_result execute(const std::function<void(const deploy::whole_run&)>& on_ready);

  swarm_options options_;
  actors::plug_ins own_;
  actors::run_settings settings_;
  deploy::run_wishes wishes_;
  std::shared_ptr<class topics> said_;
  std::shared_ptr<run_control> control_ = std::make_shared<run_control>();
};

}  // namespace starling
