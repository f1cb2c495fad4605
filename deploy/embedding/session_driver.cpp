#include "deploy/embedding/session_driver.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/jury/defence.hpp"
#include "actors/core/swarm/growth.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/threads/thread_driver.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::deploy {

swarm_session::swarm_session(training what, caf::actor_system* system)
    : training_(std::move(what)),
      has_peers_(training_.wishes_.host || !training_.options_.radio.agents.empty()),
      control_(training_.control()) {
  auto& settings = training_.settings_;
  settings.system = system;
  settings.pause = pause_;
  settings.on_model = [this](std::uint64_t round, const messages::tensor& parameters) {
    const std::scoped_lock lock(mutex_);
    model_ = {round, parameters};
  };
  training_.on_round([this](const round_report& report) { notify(report); });
}

run_result swarm_session::run() {
  enter(phase::preparing);
  auto what = std::move(training_);
  std::jthread watcher;  // of `stop_when`, which must also end a pause
  const std::shared_ptr<swarm_session> ending(
      this, [](swarm_session* self) { self->enter(phase::ended); });
  if (const auto* flag = std::exchange(what.settings_.interrupt, &stopping_)) {
    const auto on_failure = [this](const std::exception_ptr& /*problem*/) {
      stop();
      return messages::after_failure::end;
    };
    watcher = messages::start_thread(on_failure, [this, flag] {
      std::unique_lock lock(mutex_);
      while (phase_ != phase::ended && !*flag)
        changed_.wait_for(lock, std::chrono::milliseconds(20));
      stop();
    });
  }
  return what.execute([this](const whole_run& all) { note_prepared(all); });
}

/// At the end it lets go of the application's objects, which may refer to the handle.
void swarm_session::enter(phase next) {
  decltype(observers_) observers;
  actors::plug_ins own;
  const std::scoped_lock lock(growing_, mutex_);
  phase_ = next;
  thread_ = std::this_thread::get_id();
  changed_.notify_all();
  if (next != phase::ended) return;
  observers.swap(observers_);
  std::swap(own, own_);
}

void swarm_session::note_prepared(const whole_run& all) {
  const auto& ready = all.ready();
  own_ = all.plug_ins();
  options_ = all.options(own_);
  obstacle_ = actors::growth_obstacle(ready, own_);
  keeps_bound_ = obstacle_.empty() && actors::defence_warnings(ready.run).empty();
  if (ready.data.train) own_.data = ready.data;
  learned_ = ready.learned;
  enter(phase::running);
}

bool swarm_session::is_running() {
  std::unique_lock lock(mutex_);
  changed_.wait(
      lock, [this] { return phase_ != phase::preparing || thread_ == std::this_thread::get_id(); });
  return phase_ == phase::running && !stopping_;
}

void swarm_session::stop() {
  stopping_ = true;
  pause_->abandon();
}

void swarm_session::pause() {
  if (has_peers_)
    throw invalid_swarm("hosts.list",
                        "other hosts or firmware agents would not wait for a paused swarm");
  pause_->pause();
}

round_model swarm_session::model() const {
  const std::scoped_lock lock(mutex_);
  if (model_.parameters.empty()) return {};
  const auto* part = dynamic_cast<const optimizers::partial_model*>(learned_.get());
  return {model_.round, part != nullptr ? part->whole_of(model_.parameters) : model_.parameters};
}

std::uint64_t swarm_session::observe(actors::round_callback observer) {
  const std::scoped_lock lock(mutex_);
  ++observers_added_;
  if (observer && phase_ != phase::ended)
    observers_[observers_added_] = std::make_shared<actors::round_callback>(std::move(observer));
  return observers_added_;
}

void swarm_session::remove_observer(std::uint64_t number) {
  const std::scoped_lock lock(mutex_);
  observers_.erase(number);
}

void swarm_session::notify(const round_report& report) {
  std::unique_lock lock(mutex_);
  const auto observers = observers_;
  lock.unlock();
  for (const auto& entry : observers) (*entry.second)(report);
}

messages::result<added_nodes, std::string> swarm_session::add_nodes(std::size_t count) try {
  if (count == 0) return messages::failure{"the number of nodes to add is 0 (accepted: 1 or more)"};
  is_running();  // the preparation needs the lock
  const std::scoped_lock lock(growing_);
  if (!is_running()) return messages::failure{"no run is under way"};
  if (!obstacle_.empty()) return messages::failure{obstacle_};
  auto larger = actors::with_nodes(
      options_,
      options_.nodes + std::min<std::size_t>(count, std::numeric_limits<std::uint32_t>::max()));
  check_bounds(larger);
  const auto successor = actors::prepare_growth(larger, own_);
  const auto weakened = actors::defence_warnings(successor->next.run);
  if (keeps_bound_ && !weakened.empty()) return messages::failure{weakened.front()};
  const auto round = control_->hand_over(successor);
  if (!round) return messages::failure{round.error()};
  const added_nodes added{.first = {static_cast<std::uint32_t>(options_.nodes)}, .round = *round};
  options_ = std::move(larger);
  return added;
} catch (const invalid_swarm& error) {
  return messages::failure{error.key() + ": " + error.what()};
}

run_control::changed swarm_session::remove_node(messages::node_id node) {
  if (has_peers_)
    return messages::failure{
        "other hosts or firmware agents would not learn of the change\nhint: list it in "
        "population.retire"};
  if (!is_running()) return messages::failure{"no run is under way"};
  return control_->retire(node);
}

std::shared_ptr<run_control> swarm_session::control() {
  is_running();
  return control_;
}

std::size_t swarm_session::nodes() {
  is_running();
  const std::scoped_lock lock(growing_);
  return options_.nodes;
}

}  // namespace starling::deploy
