// A worker that polls sends its telemetry with every request, and besides that a result, the id of
// the job that it is busy with, or nothing. See docs/protocols/jobs.md.

#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/jobs/job_routes_driver.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t peer_id_digits = 64;
/// The largest output of a shard in base64, and its receipt.
constexpr std::size_t poll_bytes_max = 6 << 20;

/// One request of a worker whose telemetry has been verified.
struct worker_poll {
  job_request request;
  actors::polling_session worker;
  std::shared_ptr<const web_json> body;

  /// Like `on_reply`. These workers retry after 503 and exit after 507, so a full store is `busy`.
  template <class T = std::monostate, class Start, class Finish>
  [[nodiscard]] http_response call(Start start, Finish finish) const {
    const auto start_retryable = [&](actors::job_reply<T> reply) {
      start([reply = std::move(reply)](actors::job_result<T> result) {
        if (result || result.error().fault != actors::job_fault::store_full)
          return reply(std::move(result));
        reply(messages::failure{job_error(actors::job_fault::busy, result.error().what())});
      });
    };
    return on_reply<T>(request.http, start_retryable, finish);
  }

  [[nodiscard]] http_response report(const web_json& telemetry, std::string verified) const {
    return call([&](auto reply) { request.service.report(worker, telemetry, std::move(reply)); },
                [self = *this, verified = std::move(verified)](std::monostate) {
                  self.request.http.session->verified = verified;
                  self.watch_connection();
                  return self.respond();
                });
  }

  void watch_connection() const {
    const auto& http = request.http;
    // A proxy's connection says nothing about the worker.
    if (!http.keep_alive || http.fields.contains("x-forwarded-for") ||
        http.fields.contains("forwarded"))
      return;
    http.session->on_close = [&service = request.service, worker = worker] {
      service.disconnect(worker);
    };
  }

  [[nodiscard]] http_response respond() const {
    if (body->contains("busy")) return say_if_wanted();
    if (!body->contains("receipt")) return claim();
    return request.background.run_if_large(request.http, request.http.body.size(),
                                           [self = *this] { return self.submit_result(); });
  }

  [[nodiscard]] http_response say_if_wanted() const {
    const std::string job_id = body->at("busy");
    return call<bool>(
        [&](auto reply) { request.service.is_wanted(worker, job_id, std::move(reply)); },
        [](bool wanted) {
          return json_answer({{"wanted", wanted}});
        });
  }

  [[nodiscard]] http_response submit_result() const {
    return call(
        [&](auto reply) {
          request.service.answer(worker, body->at("receipt"),
                                 from_base64(body->value("output_base64", "")), std::move(reply));
        },
        [self = *this](std::monostate) { return self.claim(); });
  }

  [[nodiscard]] http_response claim() const {
    return call<std::optional<actors::polled_shard>>(
        [&](auto reply) { request.service.claim(worker, long_poll_time, std::move(reply)); },
        [request = request](std::optional<actors::polled_shard> shard) {
          if (!shard) return json_answer(web_json::object());
          const auto bytes = shard->input.size();
          return request.background.run_if_large(
              request.http, bytes, [&service = request.service, shard = *std::move(shard)] {
                return http_response{200, service.shard_text(shard)};
              });
        });
  }
};

void check_worker_clock(const web_json& telemetry, std::size_t body_bytes) {
  // The telemetry is older than the request's body, which may have come over a slow line.
  constexpr double slowest_bytes_per_millisecond = 16;
  const double age =
      static_cast<double>(milliseconds_since_1970()) - telemetry.at("time").get<double>();
  const double upload = static_cast<double>(body_bytes) / slowest_bytes_per_millisecond;
  if (age < -statement_milliseconds || age > statement_milliseconds + upload) {
    throw http_error(403, "expired",
                     "the clocks of worker and server differ by more than a minute");
  }
}

/// The connection remembers the signer and text of its last telemetry, which is verified only once.
http_response handle_poll(const job_request& request) {
  const auto body = std::make_shared<const web_json>(parse_object(request.http.body));
  const auto& document = body->at("telemetry");
  const auto& statement = document.at("statement").get_ref<const std::string&>();
  const auto& verified = request.http.session->verified;
  const bool known =
      verified.size() == peer_id_digits + statement.size() && verified.ends_with(statement);
  const auto telemetry = known ? parse_object(statement) : verified_json("telemetry", document);
  check_worker_clock(telemetry, request.http.body.size());
  const auto peer_id = known ? verified.substr(0, peer_id_digits) : telemetry.value("signer", "");
  const worker_poll poll{request, {peer_id, telemetry.at("session")}, body};
  return known ? poll.respond() : poll.report(telemetry, peer_id + statement);
}

http_response post_work(const job_request& request) {
  return request.background.run_if_large(request.http, request.http.body.size(),
                                         [request] { return handle_poll(request); });
}

}  // namespace

job_route polling_route() {
  return {"POST", "/api/v1/work", post_work, http_guard::access::worker, poll_bytes_max};
}

}  // namespace starling::deploy
