#include "actors/jobs/worker/sandbox_actor.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

namespace {

/// A simulated run notices its cancellation as often as a real one.
constexpr messages::duration simulated_cancel_interval = std::chrono::milliseconds(250);

/// Not a std::exception, so that no executor takes it for a failure of the task.
struct run_cancelled {};

}  // namespace

sandbox_actor::sandbox_actor(caf::actor_config& config, executor_factory make_executor,
                             sandbox_owner_handle owner)
    : sandbox_handle::base(config),
      make_executor_(std::move(make_executor)),
      owner_(std::move(owner)) {}

sandbox_actor::behavior_type sandbox_actor::make_behavior() {
  return {
      [this](sandbox_run& run) {
        waiting_.push_back(std::move(run));
        if (waiting_.size() == 1) send(sandbox_handle(this), sandbox_timer{});
      },
      [this](sandbox_timer) { run_waiting(); },
  };
}

/// The executor's processes belong to this actor's thread.
void sandbox_actor::on_exit() {
  executor_ = nullptr;
  owner_ = nullptr;
}

void sandbox_actor::run_waiting() {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    const auto& run = waiting_.front();
    if (!outcome_ && !*run.cancelled && !execute(run)) return quit(caf::exit_reason::unknown);
    if (outcome_ && !*run.cancelled) {
      if (auto& left = outcome_->simulated_time; left > messages::duration{}) {
        const auto wait = std::min(left, simulated_cancel_interval);
        left -= wait;
        return delayed_send(sandbox_handle(this), wait, sandbox_timer{});
      }
      send(owner_, run_finished{run.what.run, std::move(*outcome_)});
    }
    outcome_.reset();
  }
}

bool sandbox_actor::execute(const sandbox_run& run) {
  executor_hooks hooks{[&run] {
                         if (*run.cancelled) throw run_cancelled{};
                       },
                       [this](const std::string& text) { send(owner_, worker_warning{text}); }};
  for (const auto& next : waiting_) {
    if (&next != &run && !*next.cancelled) hooks.upcoming.push_back(&next.what.work);
  }
  try {
    if (!executor_) executor_ = make_executor_();
    outcome_ = executor_(run.what.work, hooks);
    return true;
  } catch (const run_cancelled&) {
    return true;
  } catch (const std::exception& error) {
    const auto why = "the worker's sandbox has crashed: " + optimizers::failure_text(error);
    send(owner_, worker_warning{why});
    send(owner_, run_finished{run.what.run, {{task_status::failed, why}}});
    return false;
  }
}

}  // namespace starling::actors
