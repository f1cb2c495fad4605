#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>
#include <caf/typed_actor.hpp>

#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/interface/peer_events.hpp"
#include "actors/network/peer/interface/peer_options.hpp"

// The typed handles of a peer actor. These messages never leave the process.

namespace starling::actors {

class actor_owner;

/// From a peer to its application.
struct from_peer {
  peer_event event;
};
/// From an application to its peer.
struct to_peer {
  peer_command command;
};

/// Any typed actor that reacts to `from_peer` converts to this.
using peer_application_handle = caf::typed_actor<caf::reacts_to<from_peer>>;

/// Names the receiver of all later events. Send it before the first link is attached.
struct set_application {
  peer_application_handle application;
};
struct read_peer_statistics {};

/// The sending half of a link. The peer actor calls it directly, so neither call may block.
class frame_sink {
 public:
  frame_sink() = default;
  frame_sink(const frame_sink&) = delete;
  frame_sink& operator=(const frame_sink&) = delete;
  virtual ~frame_sink() = default;

  /// Queues a frame of at most `peer_frame_max` bytes. The queue must be bounded: when it is full,
  /// drop the frame or close the link.
  virtual void send(std::vector<std::byte> frame) = 0;
  /// The handshake has succeeded.
  virtual void joined(const peer_joined& /*session*/) {}
  /// The last call, made once for every link, also after `link_ended`: send what is queued, then
  /// close the connection.
  virtual void close(const close_cause& cause) = 0;
};

/// Starts the handshake on a new link. It is the same for the side that dialed and the other.
struct attach_link {
  session_id session;
  std::shared_ptr<frame_sink> sink;
  link_terms terms{};
};
struct link_frame {
  session_id session;
  std::vector<std::byte> bytes;
};
/// The connection has ended. `detail` is a sentence, or empty.
struct link_ended {
  session_id session;
  std::string detail{};
};

/// What a link needs of a peer.
using peer_link_handle = caf::typed_actor<caf::reacts_to<attach_link>, caf::reacts_to<link_frame>,
                                          caf::reacts_to<link_ended>>;
using peer_handle =
    peer_link_handle::extend<caf::reacts_to<to_peer>, caf::reacts_to<set_application>,
                             caf::replies_to<read_peer_statistics>::with<peer_statistics>>;

/// What a peer actor takes from outside. The functions are called on the actor's thread.
struct peer_environment {
  /// The wall time at an instant of the actor clock. Empty: the system clock.
  std::function<messages::wall_time(messages::time_point now)> wall_clock{};
  /// Called for each `peer_banned`, to store it.
  std::function<void(const peer_banned&)> on_ban{};
};

/// For virtual time: a wall clock that shows 2030-01-01 plus `offset` when the actor clock is zero.
peer_environment simulated_environment(std::chrono::seconds offset = {});

/// Starts a peer. Stop it with an exit message: it then says goodbye on all links and closes them.
///
/// Errors: throws std::invalid_argument with the sentence of `check_options`.
peer_handle spawn_peer(actor_owner& owner, peer_options options, peer_environment environment = {});

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::from_peer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::to_peer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::set_application)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::read_peer_statistics)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::peer_statistics)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::attach_link)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::link_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::link_ended)
