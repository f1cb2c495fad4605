#include "transports/http/client_driver.hpp"

#include <poll.h>

#include "transports/channel/now_driver.hpp"
#include "transports/http/stream_driver.hpp"
#include "transports/http/tls_driver.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::transports {

struct http_client::state {
  static constexpr auto connect_timeout = std::chrono::seconds(5);

  http_limits limits;
  std::string address;
  std::shared_ptr<tls_context> tls;
  boost::asio::io_context context{1};
  std::optional<http_stream> stream;
  byte_stream::error_code error;  ///< Of the last operation.
  byte_stream::callback done = [this](byte_stream::error_code result) { error = result; };

  /// Runs the operation that was started with `done`, and returns whether it succeeded.
  bool complete() {
    context.restart();
    context.run();
    return !error;
  }

  [[noreturn]] void fail() const {
    using enum connection_error::cause;
    if (stream->timed_out()) throw connection_error(timed_out, "the other side takes too long");
    const bool in_tls = error.category().name() == std::string_view("asio.ssl");
    throw connection_error(closed, in_tls ? error.message() : "the connection has ended");
  }

  void connect() {
    if (stream) {
      pollfd hung_up{stream->next_layer().socket().native_handle(), POLLRDHUP, 0};
      if (::poll(&hung_up, 1, 0) <= 0) return;
    }
    const auto start = now();
    const auto timeout = limits.single_request ? limits.timeout : connect_timeout;
    stream.emplace(connect_to(context, address, timeout), tls, limits, start);
    stream->next_layer().shake_hands_with(parse_endpoint("tcp://" + address)->host, done);
    if (!complete()) fail();
  }

  http_response exchange(http_request request) {
    connect();
    auto head = serialize_head(request);
    stream->write(std::move(head), std::move(request.body), done);
    if (!complete()) fail();
    stream->allow(limits.timeout);
    for (http_response_parser parser(limits.body_bytes_max); !error;) {
      stream->read(done);
      complete();
      auto response = parser.read(stream->received, error == boost::asio::error::eof);
      if (response) return *std::move(response);
    }
    fail();
  }
};

http_client::http_client(std::string url, const std::string& authority, const http_limits& limits)
    : state_(std::make_shared<state>()) {
  state_->limits = limits;
  if (url.ends_with('/')) url.pop_back();
  const bool secure = url.starts_with("https://");
  if (secure) state_->tls = https_client_context(authority);
  auto address = url.substr(secure ? 8 : url.starts_with("http://") ? 7 : 0);
  if (address.empty() || address.find_first_of("/ ") != std::string::npos)
    throw std::runtime_error("'" + url + "' is not http://HOST:PORT or https://HOST:PORT");
  if (address.ends_with(']') || address.find(':') == std::string::npos)
    address += secure ? ":443" : ":80";
  state_->address = std::move(address);
}

http_response http_client::send(http_request request) try {
  request.fields["host"] = state_->address;
  return state_->exchange(std::move(request));
} catch (...) {
  state_->stream.reset();
  throw;
}

const std::string& http_client::address() const {
  return state_->address;
}

}  // namespace starling::transports
