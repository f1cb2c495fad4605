#pragma once

#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::actors {

/// `reached` is called once the peer has handled all that was sent to it before this.
struct probe_mailbox {
  std::function<void()> reached;
};

using mailbox_probe_handle = caf::typed_actor<caf::reacts_to<probe_mailbox>>;

/// Lets threads that are not actors bound what they put into a peer's mailbox. The actor ends with
/// its last handle.
mailbox_probe_handle spawn_mailbox_probe(actor_owner& owner, peer_handle peer);

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::probe_mailbox)
