#include "actors/network/peer/runtime/peer_connection_driver.hpp"

#include <boost/asio/post.hpp>

#include "transports/channel/now_driver.hpp"
#include "transports/memory/shm_driver.hpp"

namespace starling::actors {

namespace {

std::string describe_link_end(const std::string& url, const close_cause& cause, bool had_joined) {
  const auto why = cause.detail.empty() ? std::string(to_string(cause.reason)) : cause.detail;
  if (cause.by_remote && (!had_joined || is_permanent(cause.reason)))
    return url + " rejects this peer: " + why;
  return (had_joined ? "lost the connection to " : "cannot join ") + url + ": " + why;
}

}  // namespace

peer_connection::peer_connection(std::shared_ptr<channel_links> links, connect_options options,
                                 std::uint64_t seed)
    : links_(std::move(links)),
      options_(std::move(options)),
      schedule_(options_.urls.size(), seed) {
  if (options_.urls.empty()) throw std::runtime_error("there is no URL to connect to");
  for (const auto& one : options_.urls) {
    if (options_.shared_memory) {
      const auto at = transports::parse_endpoint(one);
      if (!at || at->kind != transports::channel_kind::shm)
        throw std::runtime_error("the address of shared memory is shm:///NAME");
      dialers_.emplace_back();
      continue;
    }
    transports::dial_options dial{.url = one};
    if (!options_.path.empty()) dial.path = options_.path;
    if (!options_.token.empty()) dial.fields["authorization"] = "Bearer " + options_.token;
    dial.finds_token = options_.finds_token;
    dial.authority = options_.authority;
    dial.websocket = options_.websocket;
    dial.on_fallback = [this](const std::string& notice) {
      report({connect_report::kind::polling, url(), notice});
    };
    dialers_.emplace_back(std::in_place, std::move(dial));
  }
}

void peer_connection::start() {
  boost::asio::post(transports::io_thread(), [self = shared_from_this()] { self->dial(); });
}

void peer_connection::cancel() {
  transports::do_on_io_thread([this] {
    dialers_.clear();
    pause_.cancel();
    if (session_) links_->disconnect(*session_);
  });
}

void peer_connection::dial() {
  if (dialers_.empty()) return;
  auto& dialer = dialers_[server_];
  if (!dialer) return dial_shared_memory();
  const auto self = shared_from_this();
  dialer->dial(
      [self](std::unique_ptr<transports::channel> open) { return self->attach(std::move(open)); },
      [self](const transports::dial_failure& failure) {
        self->retry(self->schedule_.refused(failure.status),
                    {.url = self->url(),
                     .text = "cannot connect to " + self->url() + ": " + failure.reason,
                     .status = failure.status});
      });
}

/// The channel connects on this thread, so it has no event before `events` is set. A failure to
/// connect closes it, and so ends the link like any other.
void peer_connection::dial_shared_memory() {
  const auto events = std::make_shared<transports::channel_events>();
  const auto received = [events](std::vector<std::byte> frame) {
    if (events->received) events->received(std::move(frame));
  };
  const auto writable = [events] {
    if (events->writable) events->writable();
  };
  const auto closed = [events](std::string why) {
    if (events->closed) events->closed(std::move(why));
  };
  *events = attach(transports::open_shm(transports::parse_endpoint(url()).value(),
                                        {{}, received, writable, closed},
                                        transports::http_channel_options())
                       .value());
}

transports::channel_events peer_connection::attach(std::unique_ptr<transports::channel> channel) {
  const auto self = shared_from_this();
  const auto joined = [self](session_id session) {
    boost::asio::post(transports::io_thread(), [self, session] { self->on_joined(session); });
  };
  const auto closed = [self](const close_cause& cause) {
    boost::asio::post(transports::io_thread(), [self, cause] { self->on_closed(cause); });
  };
  return links_->attach(std::move(channel), options_.terms, {joined, closed});
}

void peer_connection::on_joined(session_id session) {
  if (dialers_.empty()) return links_->disconnect(session);
  session_ = session;
  schedule_.joined(transports::now());
  report({.what = connect_report::kind::joined, .url = url(), .session = session});
}

void peer_connection::on_closed(const close_cause& cause) {
  const bool had_joined = std::exchange(session_, std::nullopt).has_value();
  retry(schedule_.ended(is_permanent(cause.reason), transports::now()),
        {.url = url(), .text = describe_link_end(url(), cause, had_joined), .cause = cause});
}

void peer_connection::retry(const std::optional<redial_schedule::attempt>& next,
                            connect_report failure) {
  failure.what = next ? connect_report::kind::failed : connect_report::kind::gave_up;
  report(failure);
  if (!next || dialers_.empty()) return;
  server_ = next->server;
  pause_.expires_after(next->pause);
  pause_.async_wait([self = shared_from_this()](boost::system::error_code) { self->dial(); });
}

void peer_connection::report(const connect_report& what) const {
  if (!dialers_.empty() && options_.on_report) options_.on_report(what);
}

}  // namespace starling::actors
