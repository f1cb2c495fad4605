#include "actors/network/peer/host/host_events_actor.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace starling::actors {

namespace {

peer_application_handle::behavior_type event_receiver_behavior(
    const std::function<void(peer_event)>& receive) {
  return {[receive](from_peer& message) { receive(std::move(message.event)); }};
}

}  // namespace

peer_application_handle spawn_event_receiver(caf::actor_system& system,
                                             std::function<void(peer_event)> receive) {
  return system.spawn(event_receiver_behavior, std::move(receive));
}

}  // namespace starling::actors
