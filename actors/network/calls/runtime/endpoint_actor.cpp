#include "actors/network/calls/runtime/endpoint_actor.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/spawn/owner_driver.hpp"
#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

endpoint_actor::endpoint_actor(caf::actor_config& config, const actor_owner* owner,
                               endpoint_setup setup, std::shared_ptr<const wiring> wires,
                               news_callback on_news, std::shared_ptr<std::promise<farewell>> over)
    : endpoint_handle::base(config),
      owner_(owner),
      setup_(std::move(setup)),
      wires_(std::move(wires)),
      on_news_(std::move(on_news)),
      over_(std::move(over)) {}

endpoint_actor::behavior_type endpoint_actor::make_behavior() {
  step(call_event::timer{});
  return {
      [this](const host_line& line) { on_line(line); },
      [this](const host_said& said) {
        step(call_event::foreign{said.host, said.what.phase != messages::host_phase::ready});
      },
      [](host_proposed) {},
      [](round_passed) {},
      [this](const swarm_done&) { quit(); },
      [this](const host_told_notices& said) { step(call_event::foreign{said.host}); },
      [this](const host_posted& posted) { on_posting(posted); },
      [](const posting_wanted&) {},
      [this](host_called& called) {
        step(call_event::frame{called.host, std::move(called.frame)});
      },
      [this](wake_up) { step(call_event::timer{}); },
      [this](call_event::local& event) { step(std::move(event)); },
  };
}

/// Whoever still waits for the endpoint hears that it is gone, for instance for lack of memory.
void endpoint_actor::on_exit() {
  call_effects last;
  last.ended = {"the connection with the nodes has ended unexpectedly"};
  try {
    owner_->throw_if_failed();
  } catch (const std::exception& error) {
    last.ended = {error.what()};
  }
  setup_.on_effects(last);
  setup_ = {};
  wires_.reset();
  over_->set_value({});
}

void endpoint_actor::on_line(const host_line& line) {
  if (!line.connected) return step(call_event::disconnected{line.host, line.rejected});
  if (line.other_data) return step(call_event::other_data{});
  send(courier(line.host), announcement_of(setup_.activity));
}

void endpoint_actor::on_posting(const host_posted& posted) {
  const auto activity = activity_in(posted.what);
  if (activity == setup_.activity) return step(call_event::announced{posted.host});
  if (activity) step(call_event::foreign{posted.host});
}

void endpoint_actor::step(call_event::any event) {
  auto effects = setup_.core->step(std::move(event), clock().now());
  for (auto& [host, frame] : effects.frames) send(courier(host), std::move(frame));
  if (effects.rejected > 0) count(wires_->shared->between_hosts->misaddressed, effects.rejected);
  for (const auto& [host, text] : effects.news) {
    if (on_news_) on_news_(wires_->shared->options.hosts.list[host].name, text);
  }
  setup_.on_effects(effects);
  arm();
}

void endpoint_actor::arm() {
  const auto now = clock().now();
  if (armed_ && now >= *armed_) armed_.reset();
  const auto next = setup_.core->next_deadline();
  if (!next || (armed_ && *armed_ <= *next)) return;
  armed_ = next;
  delayed_send(endpoint_handle(this), std::max(*next - now, messages::duration{}), wake_up{});
}

courier_handle endpoint_actor::courier(std::size_t host) const {
  return caf::actor_cast<courier_handle>(wires_->hosts[host]);
}

}  // namespace starling::actors
