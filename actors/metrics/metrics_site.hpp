#pragma once

#include "transports/http/message.hpp"

namespace starling::actors {

/// Answers a request to the metrics port: `/`, `/healthz`, `/readyz`, and `/metrics` with what
/// `metrics` returns.
transports::http_response metrics_site(const transports::http_request& request,
                                       const std::function<std::string()>& metrics,
                                       bool ready = true);

/// A response whose body only repeats its status.
transports::http_response status_page(int status);

}  // namespace starling::actors
