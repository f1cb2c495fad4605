#include "transports/http/stream_driver.hpp"

#include <netdb.h>

#include "transports/channel/now_driver.hpp"

namespace starling::transports {

namespace asio = boost::asio;

namespace {

/// Returns a socket for the first address of HOST:PORT with which `open` succeeds. Asio's own
/// sockets would be inherited by child processes, which keep a dead parent's connection open.
byte_stream::tcp::socket open_first(asio::io_context& context, const std::string& address,
                                    bool prefer_ipv4, std::size_t attempts_max,
                                    const std::function<bool(int, const addrinfo&)>& open) {
  using enum connection_error::cause;
  using tcp = byte_stream::tcp;
  const auto at = parse_endpoint("tcp://" + address);
  if (!at) throw connection_error(not_opened, "'" + address + "' is not HOST:PORT");
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const auto port = std::to_string(at->port);
  if (const int error = ::getaddrinfo(at->host.c_str(), port.c_str(), &hints, &found))
    throw connection_error(not_opened, address + ": " + ::gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  std::vector<const addrinfo*> candidates;
  for (; found != nullptr; found = found->ai_next) candidates.push_back(found);
  const auto is_ipv4 = [](const addrinfo* one) { return one->ai_family == AF_INET; };
  if (prefer_ipv4) std::stable_partition(candidates.begin(), candidates.end(), is_ipv4);
  candidates.resize(std::min(candidates.size(), attempts_max));
  int error = 0;
  for (const auto* one : candidates) {
    const int socket = ::socket(one->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket >= 0 && open(socket, *one))
      return {context, is_ipv4(one) ? tcp::v4() : tcp::v6(), socket};
    if (error == 0) error = errno == EINPROGRESS ? ETIMEDOUT : errno;
    if (socket >= 0) ::close(socket);
  }
  throw connection_error(error == ETIMEDOUT ? timed_out : not_opened,
                         address + ": " + std::strerror(error));
}

}  // namespace

byte_stream::tcp::socket listen_at(asio::io_context& context, const std::string& address,
                                   bool prefer_ipv4, const std::function<void(int)>& on_bound) {
  const auto listen = [&on_bound](int socket, const addrinfo& at) {
    const int on = 1;
    ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (::bind(socket, at.ai_addr, at.ai_addrlen) != 0) return false;
    on_bound(socket);
    return ::listen(socket, SOMAXCONN) == 0;
  };
  if (address.starts_with("localhost:")) prefer_ipv4 = true;
  return open_first(context, address, prefer_ipv4, prefer_ipv4 ? 1 : SIZE_MAX, listen);
}

byte_stream::tcp::socket connect_to(asio::io_context& context, const std::string& address,
                                    messages::duration timeout) {
  const auto connect = [timeout](int socket, const addrinfo& at) {
    const timeval limit{std::chrono::ceil<std::chrono::seconds>(timeout).count(), 0};
    ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    return ::connect(socket, at.ai_addr, at.ai_addrlen) == 0;
  };
  return open_first(context, address, address.starts_with("localhost:"), SIZE_MAX, connect);
}

http_stream::http_stream(byte_stream::tcp::socket socket, const std::shared_ptr<tls_context>& tls,
                         const http_limits& limits, messages::time_point start)
    : stream_(std::move(socket), tls), limits_(limits), deadline_(start + limits.timeout) {
  byte_stream::error_code ignored;
  stream_.socket().set_option(byte_stream::tcp::no_delay(true), ignored);
}

void http_stream::allow(messages::duration time) {
  if (!limits_.single_request) deadline_ = now() + time;
}

void http_stream::credit(std::size_t bytes) {
  if (!limits_.single_request) deadline_ += std::chrono::microseconds(15) * bytes;
}

bool http_stream::timed_out() const {
  return now() >= deadline_;
}

byte_stream& http_stream::next_layer() {
  stream_.expires_after(deadline_ - now());
  return stream_;
}

byte_stream http_stream::release() {
  stream_.expires_never();
  return std::move(stream_);
}

void http_stream::read(byte_stream::callback done) {
  auto on_read = [this, done = std::move(done)](byte_stream::error_code error, std::size_t size) {
    credit(size);
    received.append(buffer_.data(), size);
    done(error);
  };
  next_layer().async_read_some(asio::buffer(buffer_), std::move(on_read));
}

void http_stream::write(std::string head, std::string body, byte_stream::callback done) {
  head_ = std::move(head);
  body_ = std::move(body);
  allow(limits_.timeout);
  write_rest(0, std::move(done));
}

void http_stream::write_rest(std::size_t written, byte_stream::callback done) {
  const std::array rest{asio::buffer(head_) + written,
                        asio::buffer(body_) + (written - std::min(written, head_.size()))};
  auto on_written = [this, written, done = std::move(done)](byte_stream::error_code error,
                                                            std::size_t size) mutable {
    credit(size);
    if (!error && written + size < head_.size() + body_.size())
      return write_rest(written + size, std::move(done));
    std::string().swap(body_);  // `clear` would keep the memory
    done(error);
  };
  next_layer().async_write_some(rest, std::move(on_written));
}

}  // namespace starling::transports
