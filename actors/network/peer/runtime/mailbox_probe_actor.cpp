#include "actors/network/peer/runtime/mailbox_probe_actor.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace starling::actors {

namespace {

mailbox_probe_handle::behavior_type probe_behavior(mailbox_probe_handle::pointer self,
                                                   const peer_handle& peer) {
  return {[self, peer](const probe_mailbox& probe) {
    self->request(peer, caf::infinite, read_peer_statistics{})
        .then([probe](const peer_statistics&) { probe.reached(); },
              [probe](const caf::error&) { probe.reached(); });
  }};
}

}  // namespace

mailbox_probe_handle spawn_mailbox_probe(caf::actor_system& system, peer_handle peer) {
  return system.spawn(probe_behavior, std::move(peer));
}

}  // namespace starling::actors
