#pragma once

#include <cstdint>
#include <functional>

#include "actors/network/peer/peer_handles_actor.hpp"
#include "transports/emulation/emulation.hpp"

namespace starling::actors {

/// One end of a link inside a process.
struct memory_link_end {
  peer_link_handle peer;
  session_id session;  ///< The link's number at this peer.
  link_terms terms{};  ///< What this peer grants the other.
};

struct memory_link_options {
  /// Applies to each direction separately. In `partitions` the first end is node 0, the second is
  /// node 1, and time counts from the start of the link.
  link::emulation emulate{};
  std::uint64_t seed = 0;
  /// Called once, on the link actor's thread, when the link ends. A simulation redials from here.
  std::function<void(const close_cause&)> on_closed{};
};

/// Breaks the connection: both peers get `link_ended`, and neither gets a goodbye.
struct cut_link {};

using memory_link_handle = caf::typed_actor<caf::reacts_to<cut_link>>;

/// Joins two peers of one actor system. The link lives until either peer closes it or it is cut.
/// It uses only the actor clock, so it runs on virtual time.
memory_link_handle spawn_memory_link(actor_owner& owner, memory_link_end first,
                                     memory_link_end second, memory_link_options options = {});

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::cut_link)
