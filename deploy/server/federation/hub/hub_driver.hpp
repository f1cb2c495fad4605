#pragma once

#include <mutex>

#include "deploy/server/api/web_server_driver.hpp"
#include "deploy/server/federation/hub/run_store_driver.hpp"
#include "deploy/server/federation/links/bridge_driver.hpp"
#include "deploy/server/federation/links/sessions_driver.hpp"

namespace starling::deploy::federation {

/// Queues runs, tells the sites of them, and relays their links. Any thread may use it.
class hub {
 public:
  /// `on_removed` gets the peer id of each removed member, perhaps more than once.
  hub(member self, log_function log, std::function<void(const std::string&)> on_removed);

  std::vector<http_route> routes();
  void add_parts(std::map<std::string, std::string>& parts);
  std::string metrics();
  /// Throws http_error while it cannot store a change.
  void check_ready();
  [[nodiscard]] bool is_idle();
  /// Call it several times a second.
  void tick();
  /// Must precede the destruction of the HTTP server.
  void stop();

 private:
  struct connected_site {
    actors::session_id session;
    std::string peer;
  };
  struct relayed_link {
    std::string run;
    std::string from;
    std::string to;
    std::weak_ptr<channel_bridge> bridge;
    messages::time_point opened;
  };
  /// Who has sent a request. The operator has no name.
  struct caller {
    std::string name;
    std::string peer;
  };

  void receive(const actors::peer_event& event);
  transports::channel_events relay(const json& request,
                                   const std::shared_ptr<transports::channel>& channel);
  http_response content(const http_request& request, const std::string& hash);

  // The caller holds the mutex.
  void refresh_roster();
  void welcome(const actors::peer_joined& joined);
  void drop(const std::string& site, const std::string& why);
  void hear(const std::string& site, const json& message);
  void tell(const std::string& site, const json& message);
  /// Steps the queue, stores what has changed, and then tells the sites.
  void commit();
  void note_rejection(const std::string& what, const std::exception& why);
  caller authenticate(const http_request& request, bool sites_too);
  json sites();
  json runs(std::size_t count);
  json submit(const json& body);
  json act_on_run(const caller& who, const std::string& id, const std::string& action);

  const member self_;
  const log_function log_;
  const std::function<void(const std::string&)> on_removed_;
  std::mutex mutex_;
  run_store store_;
  run_queue queue_;
  roster roster_;
  std::string roster_text_;
  std::map<std::string, connected_site> connected_;
  std::map<std::string, relayed_link> links_;
  std::string problem_;
  double rejected_ = 0;
  double relayed_ = 0;
  bool stopped_ = false;
  link_acceptor acceptor_;
  peer_sessions sessions_;  ///< Last, because its actor uses the other members.
};

}  // namespace starling::deploy::federation
