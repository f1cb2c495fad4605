#include "transports/http/client_driver.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>

#include <cstdlib>

#include "transports/channel/now_driver.hpp"
#include "transports/http/local_tokens_driver.hpp"
#include "transports/http/stream_driver.hpp"
#include "transports/http/tls_driver.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::transports {

struct http_client::state {
  static constexpr auto connect_timeout = std::chrono::seconds(5);
  static constexpr std::size_t slowest_bytes_per_second = 64 << 10;

  http_limits limits;
  http_target target;
  std::string address;
  boost::asio::io_context context{1};
  std::optional<http_stream> stream;
  std::string found_token;        ///< For this connection.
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
    const int reason = in_tls ? ERR_GET_REASON(static_cast<unsigned long>(error.value())) : 0;
    using detail = connection_error::detail;
    throw connection_error(closed, in_tls ? error.message() : "the connection has ended",
                           reason == SSL_R_CERTIFICATE_VERIFY_FAILED ? detail::certificate
                           : reason == SSL_R_WRONG_VERSION_NUMBER    ? detail::not_tls
                                                                     : detail::none);
  }

  void connect() {
    if (stream) {
      pollfd hung_up{stream->next_layer().socket().native_handle(), POLLRDHUP, 0};
      if (::poll(&hung_up, 1, 0) <= 0) return;
    }
    const auto start = now();
    const auto timeout = limits.single_request ? limits.timeout : connect_timeout;
    auto socket = connect_to_first_hop(timeout);
    if (target.proxy && target.tls) {
      stream.emplace(std::move(socket), nullptr, limits, start);
      const auto response = exchange(target.tunnel_request());
      if (response.status / 100 != 2)
        throw connection_error(connection_error::cause::not_opened, target.tunnel_refusal(response),
                               response.status == 403 ? connection_error::detail::proxy_forbids
                                                      : connection_error::detail::none);
      socket = std::move(stream->next_layer().socket());
    }
    found_token = target.finds_token ? find_local_token(socket.native_handle()) : "";
    stream.emplace(std::move(socket), target.tls, limits, start);
    stream->next_layer().shake_hands_with(target.url.host, done);
    if (!complete()) fail();
  }

  byte_stream::tcp::socket connect_to_first_hop(messages::duration timeout) try {
    return connect_to(context, target.first_hop().address(), timeout);
  } catch (const connection_error& failure) {
    if (!target.proxy) throw;
    throw connection_error(failure.why, std::string("the proxy ") + failure.what());
  }

  http_response exchange(http_request request) {
    auto head = serialize_head(request);
    // On a slow line, buffers still hold megabytes of the body when the write has completed.
    const std::chrono::seconds time_in_buffers(request.body.size() / slowest_bytes_per_second);
    stream->write(std::move(head), std::move(request.body), done);
    if (!complete()) fail();
    stream->allow(limits.timeout + time_in_buffers);
    for (http_response_parser parser(limits.body_bytes_max, request.method == "CONNECT"); !error;) {
      stream->read(done);
      complete();
      auto response = parser.read(stream->received, error == boost::asio::error::eof);
      if (response) return *std::move(response);
    }
    fail();
  }
};

std::optional<http_proxy> proxy_from_environment(const http_url& url) {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value != nullptr ? value : "");
  };
  return proxy_for(url, variable);
}

http_target make_http_target(std::string_view url, const std::string& authority) {
  const bool has_scheme = url.find("://") != url.npos;
  http_target target{parse_http_url(url)};
  if (has_scheme) target.proxy = proxy_from_environment(target.url);
  if (target.url.secure) target.tls = https_client_context(authority);
  return target;
}

http_client::http_client(std::string_view url, const std::string& authority,
                         const http_limits& limits)
    : state_(std::make_shared<state>()) {
  state_->limits = limits;
  state_->target = make_http_target(url, authority);
  state_->target.finds_token = !state_->target.proxy;
  state_->address = state_->target.url.address();
}

http_response http_client::send(http_request request) try {
  state_->target.direct(request);
  state_->connect();
  if (!state_->found_token.empty())
    request.fields.emplace("authorization", "Bearer " + state_->found_token);
  auto response = state_->exchange(std::move(request));
  if (!response.keep_alive) state_->stream.reset();
  return response;
} catch (...) {
  state_->stream.reset();
  throw;
}

const std::string& http_client::address() const {
  return state_->address;
}

}  // namespace starling::transports
