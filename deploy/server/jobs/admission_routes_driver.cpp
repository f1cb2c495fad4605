#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/server/jobs/job_routes_driver.hpp"

namespace starling::deploy {

namespace {

constexpr std::int64_t ticket_seconds_default = 86'400;
constexpr std::int64_t ticket_seconds_max = 3650LL * 86'400;
constexpr std::size_t ban_reason_bytes_max = 200;

web_json optional_object(const http_request& request, const std::vector<std::string>& keys) {
  auto object = parse_object(request.body.empty() ? "{}" : request.body);
  expect_keys(object, keys);
  return object;
}

http_response post_ticket(const job_request& request) {
  const auto seconds =
      optional_object(request.http, {"seconds"}).value("seconds", web_json(ticket_seconds_default));
  if (!seconds.is_number_integer() || seconds < 1 || seconds > ticket_seconds_max) {
    throw http_error(
        400, "invalid",
        "seconds: a whole number from 1 to " + std::to_string(ticket_seconds_max) + " is expected");
  }
  const std::chrono::seconds valid_for(seconds.get<std::int64_t>());
  const auto ticket = request.service.worker_ticket(valid_for);
  const auto worker = actors::identity_from(actors::parse_peer_ticket(ticket).value().secret);
  return json_answer({{"ticket", ticket}, {"id", messages::to_hex(worker->id().bytes())}}, 201);
}

http_response get_bans(const job_request& request) {
  return request.background.run(request.http, [=] {
    return json_answer({{"bans", request.service.bans()}});
  });
}

http_response put_ban(const job_request& request) {
  const std::string reason = optional_object(request.http, {"reason"}).value("reason", "by hand");
  // The ban file has one line for each peer, and '#' begins a comment there.
  const auto is_special = [](unsigned char c) { return c < ' ' || c == 0x7f || c == '#'; };
  if (reason.size() > ban_reason_bytes_max || std::ranges::any_of(reason, is_special)) {
    throw http_error(400, "invalid",
                     "reason: one line of at most " + std::to_string(ban_reason_bytes_max) +
                         " bytes without '#' is expected");
  }
  return request.background.run(request.http, [=] {
    request.service.ban(request.rest, reason);
    return json_answer({{"id", request.rest}, {"reason", reason}});
  });
}

http_response delete_ban(const job_request& request) {
  return request.background.run(request.http, [=] {
    if (!request.service.lift_ban(request.rest))
      throw http_error(404, "not_found", "that worker is not banned");
    return json_answer({{"id", request.rest}});
  });
}

/// Such a worker prints the message and exits.
http_response reject_polling_worker(const job_request& /*request*/) {
  throw http_error(410, "old_worker",
                   "this worker is older than release 0.2.0, and the server no longer serves it\n"
                   "hint: install the server's release here, and start the worker again");
}

}  // namespace

std::vector<job_route> admission_routes() {
  return {{"POST", "/api/v1/tickets", post_ticket},
          {"GET", "/api/v1/bans", get_bans},
          {"PUT", "/api/v1/bans/*", put_ban},
          {"DELETE", "/api/v1/bans/*", delete_ban},
          {"POST", "/api/v1/work", reject_polling_worker, http_guard::access::worker}};
}

}  // namespace starling::deploy
