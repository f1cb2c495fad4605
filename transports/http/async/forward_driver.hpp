#pragma once

#include "transports/http/message.hpp"

namespace starling::transports {

/// Returns a response that passes the request on to the plain HTTP server at HOST:PORT and relays
/// its answer. It holds no thread. An upgrade is passed on, too, and the bytes after it in both
/// directions. The client's address is added to X-Forwarded-For.
///
/// Errors: the response is deferred, and throws http_error 503 "unreachable" if that server does
///         not answer within `timeout`, plus a second for each 64 KiB.
http_response forward_request(const http_request& request, const std::string& address,
                              messages::duration timeout = std::chrono::seconds(90));

}  // namespace starling::transports
