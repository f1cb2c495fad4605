#pragma once

#include <functional>
#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>
#include <caf/typed_actor.hpp>

#include "actors/jobs/worker/worker.hpp"
#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::actors {

/// A worker and what it takes from outside. The functions are called on the worker actor's thread,
/// except for `make_executor`, which the sandbox actor calls.
struct worker_setup {
  worker_options options{};
  executor_factory make_executor{};
  /// Gives the sandbox actor a thread of its own. Executors that block need it; simulations cannot
  /// have it.
  bool sandbox_thread = false;
  /// Called at most every ten seconds. Empty: an idle machine with 1,024 MiB free.
  std::function<machine_load()> measure_load{};
  /// The wall time at an instant of the actor clock. Empty: the system clock.
  std::function<messages::wall_time(messages::time_point now)> wall_clock{};

  std::function<void(session_id)> on_registered{};
  std::function<void(const std::string&)> on_warning{};
  /// The last call. It is not made if the actor is killed.
  std::function<void(const worker_ended&)> on_end{};
};

using worker_handle = caf::typed_actor<caf::reacts_to<stop_worker>>;

/// Starts a worker as the application of `peer`, which has the same identity and no links yet.
/// Attach a link to the server with a role in its terms, and another whenever that one closes. The
/// worker's end, by `stop_worker` or by an exit message, ends its sandbox but not the peer.
///
/// Errors: throws std::invalid_argument with the sentence of `check_options`.
worker_handle spawn_worker(actor_owner& owner, const peer_handle& peer, worker_setup setup);

/// The options of a worker's peer.
peer_options worker_peer_options(std::shared_ptr<const messages::identity> identity,
                                 const peer_entropy& entropy);

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::stop_worker)
