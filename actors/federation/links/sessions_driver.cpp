#include "actors/federation/links/sessions_driver.hpp"

#include <caf/send.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/network/peer/host/host_events_actor.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"

namespace starling::actors::federation {

struct peer_sessions::state {
  explicit state(const link_identity& self)
      : runtime(actors.owner(), {.peer = {.identity = self.key,
                                          .network = self.authority,
                                          .forwards_publications = false},
                                 .backlog_max = {2 * active_runs_max * plan_bytes_max}}) {}

  actor_runtime actors{{}, {"the connection of hub and sites", escalation::end_process}};
  peer_runtime runtime;
  std::optional<connection_id> connection;
};

peer_sessions::peer_sessions(const link_identity& self) : state_(std::make_unique<state>(self)) {}

caf::actor_system& peer_sessions::system() {
  return state_->actors.system();
}

void peer_sessions::deliver_to(std::function<void(peer_event)> receive) {
  caf::anon_send(state_->runtime.peer(),
                 set_application{spawn_event_receiver(state_->actors.owner(), std::move(receive))});
}

peer_sessions::~peer_sessions() = default;

transports::channel_events peer_sessions::accept(std::unique_ptr<transports::channel> channel) {
  return state_->runtime.accept(std::move(channel), {.role = "site"});
}

void peer_sessions::connect(const link_identity& self,
                            std::function<void(const connect_report&)> on_report) {
  if (state_->connection) state_->runtime.disconnect(*state_->connection);
  state_->connection = state_->runtime.connect(
      {.urls = {self.url},
       .authority = self.ca_file,
       .terms = {.expected = messages::octets_from_hex<messages::peer_id>(self.hub)},
       .on_report = std::move(on_report),
       .path = session_path});
}

void peer_sessions::send(session_id to, const json& message) {
  const auto text = as_text(message);
  const auto bytes = std::as_bytes(std::span(text));
  caf::anon_send(state_->runtime.peer(), to_peer{send_message{to, {bytes.begin(), bytes.end()}}});
}

void peer_sessions::disconnect(session_id session, const std::string& why) {
  caf::anon_send(state_->runtime.peer(), to_peer{disconnect_session{session, why}});
}

void peer_sessions::stop() {
  state_->runtime.stop();
}

json message_in(const message_received& event) {
  return parse_object({reinterpret_cast<const char*>(event.payload.data()), event.payload.size()});
}

}  // namespace starling::actors::federation
