#include "actors/core/swarm/virtual_run_driver.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/send.hpp>

#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/spawn/owner_driver.hpp"
#include "actors/core/swarm/swarm_driver.hpp"

namespace starling::actors {

namespace {

/// A job may be a round of training.
constexpr std::size_t jobs_per_look = 100;

/// Why a run on virtual time can have no snapshot; null: it can.
const char* snapshot_obstacle(const plan& run, const run_settings& settings) {
  if (!run.options.radio.agents.empty()) return "the state of radio.agents cannot be saved";
  if (settings.links) return "the state of the program's own links cannot be saved";
  return settings.host ? "other hosts take part" : nullptr;
}

/// Why the run cannot resume from a snapshot in its checkpoint; null: it can.
const char* unusable_snapshot(const plan& run, const run_settings& settings) {
  if (const char* why = snapshot_obstacle(run, settings)) return why;
  if (run.resumed->snapshot.empty()) return "the checkpoint was written without a snapshot";
  const auto head = head_of_snapshot(run.resumed->snapshot);
  if (!head || head->layout != snapshot_layout)
    return "another version of Starling wrote the snapshot";
  const auto max = run.options.rounds.max;
  if (max != head->rounds_max && head->begun >= std::min(max, head->rounds_max)) {
    return "rounds.max has changed, and some nodes had already begun the last round";
  }
  return nullptr;
}

/// Empty where a member's program fails to save, or memory is short: the saved states are still
/// worth writing, and a run that resumes from them is warned.
std::optional<std::vector<std::byte>> snapshot_or_none(const virtual_swarm& swarm) {
  try {
    return take_snapshot(swarm);
  } catch (const std::exception&) {
    return std::vector<std::byte>();
  }
}

/// Delivers what was sent before the run ended, such as the final model. The monitor's jobs are not
/// counted, because their number depends on `checkpoint.every`.
void deliver_last_messages(caf::scheduler::test_coordinator& scheduler,
                           const monitor_handle& monitor) {
  const auto* uncounted =
      dynamic_cast<caf::resumable*>(caf::actor_cast<caf::abstract_actor*>(monitor));
  for (std::size_t jobs = 0; jobs < jobs_per_look && scheduler.has_job(); scheduler.run_once()) {
    if (scheduler.jobs.front() != uncounted) ++jobs;
  }
}

}  // namespace

std::string resume_warning(const plan& run, const run_settings& settings) {
  if (!settings.virtual_time) return {};
  if (run.resumed && run.resumed->version >= 3 && !in_lockstep(run.options)) {
    if (const char* why = unusable_snapshot(run, settings)) {
      return std::string("the result may differ from that of an uninterrupted run, because ") + why;
    }
  }
  const char* why = snapshot_obstacle(run, settings);
  if (why == nullptr || run.options.checkpoint.every == 0) return {};
  return std::string("a resumed run may differ from an uninterrupted one, because ") + why;
}

virtual_run::virtual_run(plan& description, const run_settings& settings)
    : settings_(&settings),
      takes_snapshots_(settings.on_checkpoint && description.options.checkpoint.every > 0 &&
                       !in_lockstep(description.options) &&
                       snapshot_obstacle(description, settings) == nullptr) {
  const bool restores = description.resumed && unusable_snapshot(description, settings) == nullptr;
  if (takes_snapshots_ || restores) modules().before_snapshots(description);
  if (!restores) return;
  resumed_ = std::exchange(description.resumed, nullptr);
  auto initial = initial_model_of_snapshot(resumed_->snapshot);
  if (initial.size() == description.initial.size()) description.initial = std::move(initial);
}

checkpoint_callback virtual_run::on_checkpoint() {
  if (!takes_snapshots_) return settings_->on_checkpoint;
  return [this](const checkpoint& due) { due_.push_back(due); };
}

void virtual_run::run(const virtual_swarm& swarm, const std::future<run_result>& done) {
  auto& scheduler = dynamic_cast<caf::scheduler::test_coordinator&>(swarm.system->scheduler());
  const auto& monitor = swarm.wires->monitor;
  if (resumed_) {
    scheduler.run();
    swarm.wires->owner->throw_if_failed();
    restore_snapshot(swarm, *resumed_);
    resumed_.reset();
    after_step(swarm);
  } else if (!settings_->host) {  // hosts start their members once they have met
    caf::anon_send(swarm.supervisor, start_swarm{});
  }
  const auto* interrupt = settings_->interrupt;
  const plan& run = *swarm.wires->shared;
  for (std::size_t steps = 1; done.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
       ++steps) {
    if (run.emulated_work) run.emulated_work->advance_to(scheduler.clock().now() - run.start);
    // Without a job or a timer nothing can ever happen again.
    const bool stuck = !scheduler.try_run_once() && !scheduler.trigger_timeout();
    swarm.wires->owner->throw_if_failed();  // a snapshot cannot hold an actor that has ended
    const bool interrupted =
        steps % jobs_per_look == 0 && interrupt != nullptr && interrupt->load();
    if (stuck || interrupted) caf::anon_send(monitor, interrupt_run{});
    after_step(swarm);
  }
  write_due({});
  deliver_last_messages(scheduler, monitor);
}

/// A step begins at most one new round, so the last is not begun when the one before it first is.
void virtual_run::after_step(const virtual_swarm& swarm) {
  if (!takes_snapshots_) return;
  const plan& run = *swarm.wires->shared;
  if (run.live.gate->successor() != nullptr) return write_due({});  // it would hold finished nodes
  const auto max = run.options.rounds.max;
  if (!before_last_round_ && latest_round_begun(run) + 1 >= max) {
    before_last_round_ = snapshot_or_none(swarm);
  }
  if (due_.empty()) return;
  const auto taken = due_.back().round.value == max ? before_last_round_ : snapshot_or_none(swarm);
  if (taken) write_due(*taken);
}

void virtual_run::write_due(const std::vector<std::byte>& taken) {
  for (auto& due : std::exchange(due_, {})) {
    due.snapshot = taken;
    settings_->on_checkpoint(due);
  }
}

}  // namespace starling::actors
