#include "transports/http/async/client_driver.hpp"

#include <algorithm>

#include <poll.h>

#include <boost/asio/post.hpp>

#include "transports/channel/now_driver.hpp"
#include "transports/http/local_tokens_driver.hpp"

namespace starling::transports {

async_http_client::async_http_client(boost::asio::io_context& context, http_target target,
                                     messages::duration connect_max, const http_limits& limits)
    : target_(std::move(target)),
      connect_max_(connect_max),
      limits_(limits),
      resolver_(context),
      socket_(context),
      timer_(context) {}

void async_http_client::connect(connect_callback done) {
  open(target_.proxy.has_value(), std::move(done));
}

void async_http_client::send(http_request request, response_callback done) {
  target_.direct(request);
  if (is_reusable()) return exchange(std::move(request), std::move(done));
  open(target_.proxy && target_.tls, [this, request = std::move(request),
                                      done = std::move(done)](const std::string& error) mutable {
    if (!error.empty()) return done(messages::failure{error});
    exchange(std::move(request), std::move(done));
  });
}

std::map<std::string, std::string> async_http_client::with_found_token(
    std::map<std::string, std::string> fields) const {
  if (!found_token_.empty()) fields.emplace("authorization", "Bearer " + found_token_);
  return fields;
}

void async_http_client::cancel() {
  cancelled_ = true;
  error_code ignored;
  resolver_.cancel();
  timer_.cancel();
  socket_.close(ignored);
  if (stream_) stream_->next_layer().close();
  on_open_ = nullptr;
  on_response_ = nullptr;
}

bool async_http_client::is_reusable() {
  if (!stream_ || !keep_alive_) return false;
  pollfd hung_up{stream_->next_layer().socket().native_handle(), POLLRDHUP, 0};
  return ::poll(&hung_up, 1, 0) <= 0;
}

void async_http_client::open(bool tunnel, connect_callback done) {
  tunnel_ = tunnel;
  on_open_ = std::move(done);
  stream_.reset();
  addresses_.clear();
  const auto& hop = target_.first_hop();
  error_code is_name;
  const auto number = boost::asio::ip::make_address(hop.host, is_name);
  if (!is_name) {
    addresses_.emplace_back(number, hop.port);
    return boost::asio::post(timer_.get_executor(),
                             [self = shared_from_this()] { self->try_next_address(""); });
  }
  resolver_.async_resolve(
      hop.host, std::to_string(hop.port), tcp::resolver::flags(),
      [self = shared_from_this()](error_code error, const tcp::resolver::results_type& found) {
        for (const auto& one : found) self->addresses_.push_back(one.endpoint());
        // As a server does, which then has this address.
        if (self->target_.first_hop().host == "localhost")
          std::ranges::stable_partition(self->addresses_,
                                        [](const auto& one) { return one.address().is_v4(); });
        self->try_next_address(error.message());
      });
}

void async_http_client::try_next_address(const std::string& last_error) {
  if (cancelled_) return;
  error_code error;
  socket_.close(error);
  if (addresses_.empty()) {
    const std::string who = target_.proxy ? "the proxy " : "";
    return finish_opening(who + target_.first_hop().address() + ": " + last_error);
  }
  const auto address = addresses_.front();
  addresses_.pop_front();
  // Asio's own sockets would be inherited by child processes.
  const int native = ::socket(address.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (native < 0) return try_next_address(std::generic_category().message(errno));
  socket_.assign(address.protocol(), native, error);
  timer_.expires_after(connect_max_);
  timer_.async_wait([self = shared_from_this()](error_code stopped) {
    if (!stopped) self->socket_.cancel(stopped);
  });
  socket_.async_connect(address, [self = shared_from_this()](error_code failure) {
    self->timer_.cancel();
    if (self->cancelled_) return;
    if (failure == boost::asio::error::operation_aborted) failure = boost::asio::error::timed_out;
    if (failure) return self->try_next_address(failure.message());
    if (self->tunnel_) return self->open_tunnel();
    self->start_tls();
  });
}

void async_http_client::open_tunnel() {
  stream_.emplace(std::move(socket_), nullptr, http_limits{connect_max_}, now());
  exchange(target_.tunnel_request(), [this](const auto& response) {
    if (!response)
      return finish_opening("the proxy " + target_.proxy->url.address() + ": " + response.error());
    if (response->status / 100 != 2) return finish_opening(target_.tunnel_refusal(*response));
    socket_ = std::move(stream_->next_layer().socket());
    start_tls();
  });
}

void async_http_client::start_tls() {
  if (target_.finds_token) found_token_ = find_local_token(socket_.native_handle());
  stream_.emplace(std::move(socket_), target_.tls, limits_, now());
  stream_->allow(connect_max_);
  stream_->next_layer().shake_hands_with(target_.url.host, [self = shared_from_this()](
                                                               error_code error) {
    self->finish_opening(error ? self->target_.url.address() + ": " + self->describe(error) : "");
  });
}

void async_http_client::finish_opening(const std::string& error) {
  keep_alive_ = error.empty();
  if (const auto done = std::exchange(on_open_, nullptr)) done(error);
}

void async_http_client::exchange(http_request request, response_callback done) {
  on_response_ = std::move(done);
  parser_.emplace(limits_.body_bytes_max, request.method == "CONNECT");
  request.fields = with_found_token(std::move(request.fields));
  auto head = serialize_head(request);
  stream_->write(std::move(head), std::move(request.body),
                 [self = shared_from_this()](error_code error) {
                   if (error)
                     return self->finish_exchange(messages::failure{self->describe(error)});
                   self->read_response();
                 });
}

void async_http_client::read_response() {
  stream_->read([this, self = shared_from_this()](error_code error) {
    std::optional<http_response> response;
    try {
      response = parser_->read(stream_->received, error == boost::asio::error::eof);
    } catch (const http_error& malformed) {
      const auto* reason = malformed.status == 413 ? "the response is too long" : malformed.what();
      return finish_exchange(messages::failure<std::string>{reason});
    }
    if (response) return finish_exchange(*std::move(response));
    if (error) return finish_exchange(messages::failure{describe(error)});
    read_response();
  });
}

void async_http_client::finish_exchange(messages::result<http_response, std::string> result) {
  keep_alive_ = result && result->keep_alive;
  if (const auto done = std::exchange(on_response_, nullptr)) done(std::move(result));
}

std::string async_http_client::describe(error_code error) const {
  if (stream_->timed_out()) return "the other side takes too long";
  const bool in_tls = error.category().name() == std::string_view("asio.ssl");
  return in_tls ? error.message() : "the connection has ended";
}

}  // namespace starling::transports
