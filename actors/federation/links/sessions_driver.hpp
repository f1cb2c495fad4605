#pragma once

#include <memory>

#include "actors/federation/links/link_identity_driver.hpp"
#include "actors/network/peer/interface/peer_events.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"
#include "transports/channel/channel.hpp"

namespace caf {
class actor_system;
}

namespace starling::actors::federation {

/// The peer of a hub or a site, whose messages are JSON objects. Any thread may use it.
class peer_sessions {
 public:
  explicit peer_sessions(const link_identity& self);
  ~peer_sessions();

  /// For the actors of the hub or the site, which must end before this does.
  caf::actor_system& system();
  /// Call it once. `receive` runs in the peer's application actor.
  void deliver_to(std::function<void(peer_event)> receive);

  /// Whoever proves a key joins; the owner checks the roster.
  transports::channel_events accept(std::unique_ptr<transports::channel> channel);
  void connect(const link_identity& self, std::function<void(const connect_report&)> on_report);
  void send(session_id to, const json& message);
  void disconnect(session_id session, const std::string& why);
  /// Must precede the destruction of the HTTP server.
  void stop();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

json message_in(const message_received& event);

}  // namespace starling::actors::federation
