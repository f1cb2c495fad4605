#include "actors/network/host/muster_actor.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

muster_actor::muster_actor(caf::actor_config& config, muster_options options,
                           std::shared_ptr<const wiring> wires, supervisor_handle supervisor,
                           std::shared_ptr<std::promise<farewell>> over, host_settings settings)
    : muster_handle::base(config),
      actor_environment(std::move(wires)),
      options_(std::move(options)),
      settings_(std::move(settings)),
      supervisor_(std::move(supervisor)),
      over_(std::move(over)) {}

muster_actor::behavior_type muster_actor::make_behavior() {
  core_.emplace(std::move(options_), wires_->shared, std::move(settings_),
                static_cast<session_environment&>(*this));
  return {
      [this](const host_line& line) { core_->hear(line); },
      [this](const host_said& said) { core_->hear(said); },
      [this](host_proposed what) { core_->hear(what); },
      [this](round_passed passed) { core_->closed(passed.round); },
      [this](swarm_done& how) { core_->finish(std::move(how)); },
      [this](host_told_notices& said) { core_->hear(std::move(said)); },
      [this](host_posted& said) { core_->hear(std::move(said)); },
      [this](posting_wanted& what) { core_->publish(std::move(what)); },
      [this](const host_called& what) { core_->hear(what); },
      [this](wake_up) { core_->wake(); },
  };
}

void muster_actor::wake_at(messages::time_point when) {
  delayed_send(muster_handle(this), std::max(when - clock().now(), messages::duration{}),
               wake_up{});
}

void muster_actor::to_monitor(host_event event) {
  send(wires_->monitor, std::move(event));
}

void muster_actor::interrupt() {
  send(wires_->monitor, interrupt_run{});
}

void muster_actor::wake_members(bool late, bool new_term) {
  send(supervisor_, start_swarm{late, new_term});
}

}  // namespace starling::actors
