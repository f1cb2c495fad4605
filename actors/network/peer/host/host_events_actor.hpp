#pragma once

#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::actors {

/// An application that passes each event to a function, which must not block. The actor ends with
/// its last handle.
peer_application_handle spawn_event_receiver(actor_owner& owner,
                                             std::function<void(peer_event)> receive);

}  // namespace starling::actors
