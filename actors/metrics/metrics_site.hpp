#pragma once

#include "transports/http/message.hpp"

namespace starling::actors {

/// Answers a request to the metrics port: `/`, `/healthz`, `/readyz`, and `/metrics` with what
/// `metrics` returns. A text from `health_problem` makes `/healthz` and `/readyz` answer 503.
/// With a token, `/metrics` needs it as a bearer token or as the query `token=TOKEN`, which is all
/// that Prometheus can take from a discovered target.
transports::http_response metrics_site(const transports::http_request& request,
                                       const std::function<std::string()>& metrics,
                                       bool ready = true,
                                       const std::function<std::string()>& health_problem = {},
                                       const std::string& token = {});

/// A response whose body only repeats its status.
transports::http_response status_page(int status);

}  // namespace starling::actors
