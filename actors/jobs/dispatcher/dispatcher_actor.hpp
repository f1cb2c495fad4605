#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>
#include <caf/typed_actor.hpp>

#include "actors/jobs/dispatcher/dispatcher_state.hpp"
#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::actors {

/// It never leaves the process. The reply is called on the dispatcher's thread.
struct to_dispatcher {
  dispatcher_request request;
};

using dispatcher_handle = caf::typed_actor<caf::reacts_to<to_dispatcher>>;

/// Opens the store, and starts a dispatcher as the application of `peer`, which has no links yet.
///
/// It uses only the actor clock, so it runs on virtual time; an empty `wall_clock` is the system's.
/// An exit message makes it commit and answer what is pending; `kill` drops that, as a crash does.
/// Either closes the store, and leaves the peer running.
///
/// Throws: job_error.
dispatcher_handle spawn_dispatcher(actor_owner& owner, const peer_handle& peer,
                                   dispatcher_options options);

/// The options of a dispatcher's peer. Attach workers' links with the role `job_worker_role`.
peer_options dispatcher_peer_options(std::shared_ptr<const messages::identity> identity,
                                     const peer_entropy& entropy);

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::to_dispatcher)
