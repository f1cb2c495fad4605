#include "deploy/server/jobs/standby_driver.hpp"

#include "deploy/server/api/web_client_driver.hpp"
#include "transports/http/async/forward_driver.hpp"

namespace starling::deploy {

namespace {

using response_step = std::function<http_response()>;

constexpr auto leader_retry_pause = std::chrono::milliseconds(50);

/// Follows a deferred response to its end, and then calls one of the two functions.
http_response after_relay(const response_step& relay,
                          const std::function<http_response(http_response)>& answered,
                          const response_step& unreachable) {
  http_response response;
  try {
    response = relay();
  } catch (const http_error& error) {
    if (error.reason != "unreachable") throw;
    return unreachable();
  }
  if (!response.deferred) return answered(std::move(response));
  response.deferred = std::bind_front(after_relay, response.deferred, answered, unreachable);
  return response;
}

/// This server has checked the client's credential, which the leader may not know.
http_response relay_request(http_request request, const leader_address& leader) {
  request.fields.erase("authorization");
  if (request.session->credential != transports::http_credential::none)
    request.fields["authorization"] = "Bearer " + leader.token;
  return transports::forward_request(request, leader.address);
}

}  // namespace

http_error no_leader_error() {
  return {503, "unreachable", "the server that leads this state folder does not answer"};
}

http_response forward_to_leader(const leader_lock& lock, const http_request& request,
                                const response_step& retry) {
  const auto later = [retry] {
    return http_response{.deferred = retry, .deferred_for = leader_retry_pause};
  };
  const auto leader = lock.leader();
  if (!leader) return later();
  const auto relay = [&request, leader] { return relay_request(request, *leader); };
  if (request.method == "GET") return after_relay(relay, std::identity(), later);
  const auto probe = [&] {
    return relay_request({.method = "GET", .path = "/healthz", .session = request.session},
                         *leader);
  };
  return after_relay(
      probe, [relay](const http_response&) { return relay(); }, later);
}

std::string fetch_from_leader(const leader_lock& lock, const std::string& path) try {
  const auto leader = lock.leader();
  if (!leader) throw no_leader_error();
  return web_client(leader->address, leader->token, "").ask({"GET", path});
} catch (const transports::connection_error&) {
  throw no_leader_error();
}

}  // namespace starling::deploy
