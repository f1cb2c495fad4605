#pragma once

#include "actors/jobs/dispatcher/job_service_driver.hpp"
#include "deploy/server/api/web_server_driver.hpp"
#include "deploy/server/jobs/deferred_response_driver.hpp"

namespace starling::deploy {

/// A request with what its handler needs. What it refers to outlives the response.
struct job_request {
  const http_request& http;
  std::string rest;  ///< The part of the path that the route's * has matched.
  actors::job_service& service;
  background_thread& background;
};

/// A route whose handler runs on the I/O thread and does not block.
struct job_route {
  const char* method;
  const char* path;
  http_response (*handler)(const job_request&);
  http_guard::access access = http_guard::access::token;
  std::size_t body_bytes_max = 1 << 20;
};

/// How long a request for a status waits for news.
inline constexpr auto long_poll_time = std::chrono::seconds(2);

/// Jobs, content and pointers.
std::vector<job_route> client_routes();
/// Tickets and bans.
std::vector<job_route> admission_routes();

}  // namespace starling::deploy
