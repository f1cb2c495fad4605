#include "transports/http/connection_driver.hpp"

#include "transports/channel/now_driver.hpp"

namespace starling::transports {

namespace asio = boost::asio;

http_connection::http_connection(byte_stream::tcp::socket socket, http_server::state& server)
    : server_(server),
      stream_(std::move(socket), server.settings.tls, server.settings.limits, now()),
      timer_(server.io->context),
      pool_(&server.io->context) {}

void http_connection::start() {
  position_ = server_.connections.insert(server_.connections.end(), shared_from_this());
  byte_stream::error_code ignored;
  session_.address = stream_.next_layer().socket().remote_endpoint(ignored).address().to_string();
  session_.channels = &server_.channels;
  session_.wake = [weak_io = std::weak_ptr(server_.io), weak = weak_from_this()] {
    const auto io = weak_io.lock();
    if (!io) return;
    asio::post(io->context, [weak] {
      const auto self = weak.lock();
      if (!self) return;
      self->woken_ = true;
      self->timer_.cancel();
    });
  };
  stream_.next_layer().shake_hands_as_server(then(&http_connection::next_request));
}

void http_connection::close() {
  if (closed_) return;
  stream_.next_layer().close();
  leave_server();
}

void http_connection::leave_server() {
  closed_ = true;
  const auto self = shared_from_this();
  (channel_slot_ ? server_.channel_connections : server_.connections).erase(position_);
  channel_slot_.reset();
  reserve_body(0);
  if (!session_.on_close) return;
  asio::post(*pool_, [this, self] {
    try {
      session_.on_close();
    } catch (const std::exception& error) {
      server_.service.reject(error);
    }
  });
}

byte_stream::callback http_connection::then(void (http_connection::*step)()) {
  return [this, self = shared_from_this(), step](byte_stream::error_code error) {
    if (closed_) return;
    if (error && !protected_ && stream_.timed_out()) server_.service.dropped("too_slow");
    if (error) return close();
    try {
      (this->*step)();
    } catch (const std::exception& rejection) {
      keep_alive_ = false;  // the rest of the request is unread
      respond(server_.service.reject(rejection));
    }
  };
}

void http_connection::next_request() {
  parser_.emplace(server_.settings.limits.body_bytes_max);
  stream_.allow(server_.settings.limits.timeout);
  read_head();
}

void http_connection::read_head() {
  auto head = parser_->read_head(stream_.received);
  if (!head) return stream_.read(then(&http_connection::read_head));
  request_ = *std::move(head);
  request_.session = &session_;
  route_ = &server_.service.admit(server_.service.routes, request_);
  if (route_->access != http_guard::access::anybody) protected_ = true;
  if (route_->carries_channel && !channel_slot_) count_as_channel();
  if (route_->pool.threads > 0) pool_ = &server_.pools.at(route_->pool.name).context;
  if (server_.settings.limits.single_request) return read_body();
  reserve_body(parser_->body_bytes());
  stream_.allow(server_.settings.limits.timeout);
  if (!request_.expects_continue) return read_body();
  stream_.write("HTTP/1.1 100 Continue\r\n\r\n", "", then(&http_connection::read_body));
}

void http_connection::count_as_channel() {
  channel_slot_ = server_.channels.reserve_slot();
  auto& channels = server_.channel_connections;
  channels.splice(channels.end(), server_.connections, position_);
}

void http_connection::read_body() {
  if (!server_.settings.limits.single_request) {
    auto body = parser_->read_body(stream_.received);
    reserve_body(body ? body->size() : parser_->body_bytes());
    if (!body) return stream_.read(then(&http_connection::read_body));
    request_.body = *std::move(body);
    keep_alive_ = request_.keep_alive;
  }
  const auto handle = [this] {
    const auto& pattern = route_->path;
    return route_->handler(request_,
                           pattern.ends_with('*') ? request_.path.substr(pattern.size() - 1) : "");
  };
  run(handle, &http_connection::respond);
}

void http_connection::reserve_body(std::size_t bytes) {
  constexpr std::size_t always_accepted = 65'536;
  constexpr std::size_t all_bodies_max = 256 << 20;
  // A client that has the token may send chunks up to the parser's limit on any route.
  if (bytes > 0 && bytes > route_->body_bytes_max && !(protected_ && request_.chunked)) {
    throw http_error(413, "too_large",
                     "the body exceeds " + std::to_string(route_->body_bytes_max) + " bytes here");
  }
  const auto total = server_.body_bytes - reserved_bytes_ + bytes;
  if (bytes > std::max(always_accepted, reserved_bytes_) && total > all_bodies_max)
    throw http_error(429, "busy", "too many bytes are on their way here");
  server_.body_bytes = total;
  reserved_bytes_ = bytes;
}

/// Runs `work` in the route's pool, then `step` with its result on the I/O thread.
void http_connection::run(task work, void (http_connection::*step)(http_response)) {
  in_handler_ = true;
  woken_ = false;
  const auto attempt = [this](const task& handler) {
    try {
      return handler();
    } catch (const std::exception& error) {
      return server_.service.reject(error);
    }
  };
  const auto post_step = [this, step](std::shared_ptr<http_connection> self, http_response result) {
    asio::post(server_.io->context,
               [self = std::move(self), step, result = std::move(result)]() mutable {
                 (*self.*step)(std::move(result));
               });
  };
  if (route_->pool.threads > 0) {
    asio::post(*pool_, [=, self = shared_from_this(), work = std::move(work)]() mutable {
      post_step(std::move(self), attempt(work));
    });
    return;
  }
  auto result = attempt(work);
  // An upgrade takes the stream away, so the read that has led here must return first.
  if (result.upgrade) return post_step(shared_from_this(), std::move(result));
  (this->*step)(std::move(result));
}

void http_connection::respond(http_response response) {
  if (response.deferred) return defer(std::move(response));
  if (response.upgrade) return upgrade(response);
  in_handler_ = false;
  if (server_.settings.limits.single_request) protected_ = true;
  if (response.stream) keep_alive_ = false;
  // A response that was forwarded has them already.
  if (const auto common = server_.service.common_fields(); !response.fields.starts_with(common))
    response.fields.insert(0, common);
  if (!keep_alive_) response.fields += "Connection: close\r\n";
  auto head = serialize_head(response);
  const bool has_body = std::exchange(request_, {}).method != "HEAD";
  parser_.reset();
  reserve_body(0);
  if (has_body) events_ = std::move(response.stream);
  stream_.write(std::move(head), has_body ? std::move(response.body) : "",
                then(&http_connection::after_response));
}

void http_connection::upgrade(const http_response& response) {
  // RFC 6455, 4.1: a client waits for the response before it sends more.
  if (!stream_.received.empty()) return close();
  http_upgrade taken{stream_.release(), channel_slot_};
  leave_server();
  response.upgrade(std::move(taken));
}

void http_connection::defer(http_response response) {
  timer_.expires_after(woken_ ? messages::duration{} : response.deferred_for);
  timer_.async_wait([self = shared_from_this(), work = std::move(response.deferred)](auto) mutable {
    self->run(std::move(work), &http_connection::respond);
  });
}

void http_connection::after_response() {
  if (keep_alive_) return next_request();
  if (events_)
    return run([this] { return http_response{200, events_()}; }, &http_connection::send_event);
  byte_stream::error_code ignored;
  stream_.next_layer().socket().shutdown(asio::socket_base::shutdown_send, ignored);
  drain_until_ = now() + std::chrono::seconds(2);
  drain();
}

void http_connection::send_event(http_response event) {
  if (event.status != 200) return close();
  stream_.write("", std::move(event.body), then(&http_connection::pause_events));
}

void http_connection::pause_events() {
  timer_.expires_after(std::chrono::milliseconds(500));
  timer_.async_wait([self = shared_from_this()](auto) { self->after_response(); });
}

/// Closing a socket that has unread bytes resets the connection, which may discard the response.
void http_connection::drain() {
  const auto& limits = server_.settings.limits;
  drained_bytes_ += std::exchange(stream_.received, {}).size();
  stream_.allow(drain_until_ - now());
  if (stream_.timed_out() || (limits.single_request && drained_bytes_ >= limits.body_bytes_max))
    return close();
  stream_.read(then(&http_connection::drain));
}

}  // namespace starling::transports
