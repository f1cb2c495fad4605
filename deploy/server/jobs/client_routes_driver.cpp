#include <charconv>

#include "deploy/server/api/posted_job.hpp"
#include "deploy/server/jobs/job_routes_driver.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t listed_jobs_max = 1000;

/// The value of a query parameter, which is empty if it has none.
std::optional<std::string> query_parameter(const http_request& request, const std::string& name) {
  const auto query = '&' + request.query + '&';
  const auto start = query.find('&' + name + '=');
  if (start == std::string::npos)
    return query.find('&' + name + '&') == std::string::npos ? std::nullopt
                                                             : std::optional<std::string>("");
  const auto first = start + name.size() + 2;
  return query.substr(first, query.find('&', first) - first);
}

int http_status_of(actors::job_phase status) {
  if (status == actors::job_phase::awaiting_telemetry) return 202;
  return status == actors::job_phase::partial ? 206 : 200;
}

http_response report_response(const job_request& request, actors::job_report report) {
  const auto bytes = report.output_bytes();
  return request.background.run_if_large(
      request.http, bytes, [&service = request.service, report = std::move(report)] {
        service.note_fetched(report);
        return http_response{http_status_of(report.status()), service.status_text(report)};
      });
}

http_response post_job(const job_request& request) {
  const auto accepted = [](const std::string& id) {
    auto response = json_answer({{"id", id}}, 202);
    response.fields = "Location: jobs/" + id + "\r\n";  // relative, for proxies that add a prefix
    return response;
  };
  return request.background.run_if_large(request.http, request.http.body.size(), [=] {
    return on_reply<std::string>(
        request.http,
        [&](auto reply) { request.service.submit(posted_job(request.http), std::move(reply)); },
        accepted);
  });
}

http_response get_job(const job_request& request) {
  const auto wait = query_parameter(request.http, "wait") ? long_poll_time : messages::duration{};
  return on_reply<actors::job_report>(
      request.http,
      [&](auto reply) { request.service.status(request.rest, wait, std::move(reply)); },
      std::bind_front(report_response, request));
}

http_response delete_job(const job_request& request) {
  return on_reply<actors::job_report>(
      request.http, [&](auto reply) { request.service.cancel(request.rest, std::move(reply)); },
      std::bind_front(report_response, request));
}

http_response get_jobs(const job_request& request) {
  std::size_t limit = listed_jobs_max;
  if (const auto text = query_parameter(request.http, "limit")) {
    const char* end = text->data() + text->size();
    const auto read = std::from_chars(text->data(), end, limit);
    if (read.ec != std::errc() || read.ptr != end || limit == 0 || limit > listed_jobs_max) {
      throw http_error(
          400, "invalid",
          "limit: a whole number from 1 to " + std::to_string(listed_jobs_max) + " is expected");
    }
  }
  const auto status = query_parameter(request.http, "status").value_or("");
  return request.background.run(request.http, [=] {
    return json_answer({{"jobs", request.service.list(limit, status)}});
  });
}

http_response post_content(const job_request& request) {
  return request.background.run_if_large(request.http, request.http.body.size(), [=] {
    return on_reply<std::string>(
        request.http,
        [&](auto reply) { request.service.put_content(request.http.body, std::move(reply)); },
        [](const std::string& hash) {
          return json_answer({{"hash", hash}}, 201);
        });
  });
}

http_response get_content(const job_request& request) {
  return on_reply<std::string>(
      request.http, [&](auto reply) { request.service.content(request.rest, std::move(reply)); },
      [](std::string bytes) {
        return http_response{200, std::move(bytes), "application/octet-stream"};
      });
}

http_response post_pointer(const job_request& request) {
  const auto document = parse_object(request.http.body);
  return on_reply<std::string>(
      request.http, [&](auto reply) { request.service.put_pointer(document, std::move(reply)); },
      [](const std::string& name) {
        return json_answer({{"name", name}}, 201);
      });
}

http_response get_pointer(const job_request& request) {
  return on_reply<std::string>(
      request.http, [&](auto reply) { request.service.pointer(request.rest, std::move(reply)); },
      [](std::string document) {
        return http_response{200, std::move(document)};
      });
}

}  // namespace

std::vector<job_route> client_routes() {
  using enum http_guard::access;
  return {{"POST", "/api/v1/jobs", post_job, token, http_body_bytes_max},
          {"GET", "/api/v1/jobs", get_jobs},
          {"GET", "/api/v1/jobs/*", get_job},
          {"DELETE", "/api/v1/jobs/*", delete_job},
          {"POST", "/api/v1/content", post_content, worker, http_body_bytes_max},
          {"GET", "/api/v1/content/*", get_content, worker},
          {"POST", "/api/v1/pointers", post_pointer},
          {"GET", "/api/v1/pointers/*", get_pointer}};
}

}  // namespace starling::deploy
