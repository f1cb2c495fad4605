#include "actors/jobs/simulation/virtual_agenda_driver.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>

namespace starling::actors {

virtual_agenda::virtual_agenda()
    : runtime_({.threads = 0}, {"the simulated cluster"}),
      scheduler_(&dynamic_cast<caf::scheduler::test_coordinator&>(runtime_.system().scheduler())) {}

virtual_agenda::~virtual_agenda() {
  scheduler_->clock().cancel_all();
  deliver_messages();
}

messages::time_point virtual_agenda::now() const {
  return scheduler_->clock().now();
}

void virtual_agenda::after(messages::duration delay, std::function<void()> action) {
  actions_.emplace(now() + delay, std::move(action));
}

bool virtual_agenda::advance() {
  deliver_messages();
  owner().throw_if_failed();
  auto& clock = scheduler_->clock();
  const auto& timers = clock.schedule();
  if (actions_.empty() || (!timers.empty() && timers.begin()->first < actions_.begin()->first)) {
    return scheduler_->trigger_timeout();
  }
  const auto due = actions_.extract(actions_.begin());
  clock.current_time = due.key();
  due.mapped()();
  return true;
}

void virtual_agenda::deliver_messages() {
  scheduler_->run();
}

}  // namespace starling::actors
