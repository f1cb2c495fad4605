#include "actors/network/host/guests/relay_actor.hpp"

#include <utility>
#include <variant>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

relay_actor::relay_actor(caf::actor_config& config, courier_handle courier, std::size_t host,
                         std::size_t by, std::shared_ptr<const wiring> wires)
    : relay_handle::base(config),
      courier_(std::move(courier)),
      host_(host),
      by_(by),
      wires_(std::move(wires)) {}

relay_actor::behavior_type relay_actor::make_behavior() {
  set_down_handler([this](const caf::down_msg&) { quit(); });
  monitor(courier_);
  heard_at_ = clock().now();
  const auto& hosts = wires_->shared->options.hosts;
  const auto beat = [this, every = hosts.heartbeat] {
    delayed_send(relay_handle(this), every, wake_up{});
  };
  beat();
  return {
      [this](messages::greeting& said) {
        has_greeted_ = true;
        say(std::move(said));
      },
      [this](messages::parcel& piece) { say(std::move(piece)); },
      [this](messages::credit more) { say(more); },
      [this](errand_under_way& what) { hear(std::move(what.what.what)); },
      [this, beat, silence = hosts.silence_max](wake_up) {
        if (clock().now() - heard_at_ >= silence) return quit();
        if (was_greeted_) say(messages::credit{});  // a sign of life
        beat();
      },
  };
}

void relay_actor::on_exit() {
  courier_ = nullptr;
  wires_.reset();
}

void relay_actor::say(messages::host_frame what) {
  const auto here = static_cast<std::uint32_t>(wires_->shared->home->here());
  send(caf::actor_cast<courier_handle>(wires_->hosts[by_]),
       errand_under_way{by_, {here, static_cast<std::uint32_t>(host_), std::move(what)}});
}

void relay_actor::hear(messages::host_frame what) {
  heard_at_ = clock().now();
  if (auto* said = std::get_if<messages::greeting>(&what)) {
    if (std::exchange(was_greeted_, true)) return;
    if (has_greeted_) return send(courier_, std::move(*said));
    return send(courier_, visitor{caf::actor_cast<caf::strong_actor_ptr>(this), std::move(*said)});
  }
  if (!was_greeted_) return;
  if (auto* piece = std::get_if<messages::parcel>(&what)) return send(courier_, std::move(*piece));
  send(courier_, std::get<messages::credit>(what));
}

}  // namespace starling::actors
