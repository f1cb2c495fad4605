#pragma once

#include <memory>

#include "actors/network/peer/interface/peer_events.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "transports/channel/channel.hpp"

namespace starling::deploy::federation {

/// The peer of a hub or a site, whose messages are JSON objects. Any thread may use it.
class peer_sessions {
 public:
  /// `receive` runs in the peer's application actor.
  peer_sessions(const member& self, std::function<void(actors::peer_event)> receive);
  ~peer_sessions();

  /// Whoever proves a key joins; the owner checks the roster.
  transports::channel_events accept(std::unique_ptr<transports::channel> channel);
  void connect(const member& self, std::function<void(const actors::connect_report&)> on_report);
  void send(actors::session_id to, const json& message);
  void disconnect(actors::session_id session, const std::string& why);
  /// Must precede the destruction of the HTTP server.
  void stop();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

json message_in(const actors::message_received& event);

}  // namespace starling::deploy::federation
