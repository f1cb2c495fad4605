#pragma once

#include <atomic>

#include "actors/federation/hub/hub_actor.hpp"
#include "deploy/server/api/url_query.hpp"
#include "deploy/server/api/web_server_driver.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/run_details.hpp"

namespace starling::deploy::federation {

/// The routes, the page and the metrics of a hub's actor. Any thread may use it.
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
  void tick() { acceptor_.expire(); }
  /// Must precede the destruction of the HTTP server.
  void stop();

 private:
  /// Who has sent a request. The operator has no name.
  struct caller {
    std::string name;
    std::string peer;
  };

  caller authenticate(const http_request& request, bool sites_too);
  json roster_fields();
  json submit(const json& body);
  /// Rejects a run that is not the caller's.
  run_record own_run(const caller& who, const std::string& id);
  /// Likewise, for one that has been deleted.
  deleted_run own_deletion(const caller& who, const std::string& id);
  json state_of(const caller& who, const std::string& id);
  known_run inspect(const caller& who, const std::string& id);
  /// Those that the parameters of this name give.
  std::vector<known_run> inspect_all(const caller& who, const url_query& query, const char* name);
  /// `rest` is ID, or ID/FILE.
  http_response read_run(const caller& who, const std::string& rest);
  /// `rest` is ID/ACTION.
  json act_on_run(const caller& who, const std::string& rest, const std::string& body);
  /// With what they grant the caller's projects.
  json sites_for(const caller& who);
  json page_for(const caller& who, const url_query& view);
  std::vector<http_route> researcher_routes();
  http_route route(const char* method, const std::string& path, std::size_t body_bytes_max,
                   const decltype(http_route::handler)& handler);
  http_response content(const http_request& request, const std::string& hash);

  const member self_;
  const log_function log_;
  std::atomic<std::uint64_t> rejected_ = 0;
  peer_sessions sessions_;
  hub_service service_;
  link_acceptor acceptor_;
};

/// Copies a hub's folder, also while it is served.
void back_up(const member& hub, const fs::path& to);

}  // namespace starling::deploy::federation
