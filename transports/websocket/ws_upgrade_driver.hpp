#pragma once

#include "transports/ip/byte_stream_driver.hpp"  // first: Asio needs <utility>

#include <map>

#include "transports/channel/registry.hpp"
#include "transports/channel/session_driver.hpp"

// WebSocket on a connection that an HTTP server or client has opened. The functions and their
// callbacks run on the thread of the connection's context. This header does not include Beast's
// WebSocket code.

namespace starling::transports {

/// Empty, or a sentence that names the build option. Other modules call through `modules()`.
inline std::string why_no_websocket() {
  return modules().open_ws.why_missing();
}

/// An open WebSocket. The callback that receives it sets its events; then it starts to read.
struct ws_link {
  std::shared_ptr<session> open;
  std::function<void(std::string why)> end;  ///< Closes it at once.
  std::function<void()>* on_end;             ///< May be set; it is called once.
  bool* text;                                ///< May be set: messages are text, not binary.
};
using ws_link_callback = std::function<void(const ws_link&)>;
using header_fields = std::map<std::string, std::string>;

/// Answers a GET request with these fields. A wrong one is answered 400 or 426, with no callback.
void accept_upgrade(byte_stream stream, const header_fields& fields, const channel_options& options,
                    ws_link_callback opened);

struct ws_request {
  std::string host;  ///< HOST:PORT.
  std::string path;
  header_fields fields;
};

struct ws_refusal {
  int status = 0;  ///< 0 if no usable response came.
  std::string body{};
  std::string error{};
};

void request_upgrade(byte_stream stream, const ws_request& request, const channel_options& options,
                     ws_link_callback opened, std::function<void(const ws_refusal&)> refused);

}  // namespace starling::transports
