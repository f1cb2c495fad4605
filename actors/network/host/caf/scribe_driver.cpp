#include "actors/network/host/caf/scribe_driver.hpp"

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/network/native_socket.hpp>
#include <caf/io/network/stream_impl.hpp>
#include <caf/openssl/session.hpp>
#include <caf/policy/tcp.hpp>

#include "actors/network/host/caf/batched_tls_driver.hpp"
#include "actors/network/host/caf/channel_binding_driver.hpp"
#include "actors/network/host/caf/tls_guard_driver.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

namespace {

namespace network = caf::io::network;

/// What hosts say to each other is shorter: a parcel and what CAF puts around it.
constexpr std::size_t message_max = 2 * messages::parcel_max;
/// A closed connection over which nothing more is taken for so long is cut.
constexpr auto closing_patience = std::chrono::milliseconds(5000);

/// The number of a socket, for as long as it is that socket's.
struct open_socket {
  std::mutex guard;
  int number = -1;

  /// For how long the other side has acknowledged nothing. One that has closed reads no more.
  [[nodiscard]] std::chrono::milliseconds idle() const {
    tcp_info about{};
    socklen_t size = sizeof about;
    const bool told = ::getsockopt(number, IPPROTO_TCP, TCP_INFO, &about, &size) == 0;
    return told && about.tcpi_state != TCP_CLOSE_WAIT
               ? std::chrono::milliseconds(about.tcpi_last_ack_recv)
               : closing_patience;
  }
};

/// CAF says farewell and waits for the other side to do so, which may never come.
void cut_when_idle(const std::shared_ptr<open_socket>& one) {
  auto timer =
      std::make_shared<boost::asio::steady_timer>(transports::io_thread(), closing_patience);
  timer->async_wait([timer, one](boost::system::error_code) {
    const std::scoped_lock lock(one->guard);
    if (one->number < 0) return;
    if (one->idle() < closing_patience / 2) return cut_when_idle(one);
    ::shutdown(one->number, SHUT_RDWR);
  });
}

/// What the streams below tell their scribe; all on the broker's thread.
class attentive : public caf::io::scribe {
 public:
  using caf::io::scribe::scribe;

  void heard() {
    auto* broker = dynamic_cast<caf::io::basp_broker*>(parent());
    if (broker == nullptr) return;
    const auto known = broker->ctx.find(hdl());
    if (known != broker->ctx.end()) known->second.last_seen = broker->clock().now();
  }
  /// The line can carry data. May be called again.
  virtual void opened() = 0;
  [[nodiscard]] bool given_up() const { return given_up_; }

 protected:
  /// Whether so much may come at once.
  bool allow(std::size_t bytes) {
    given_up_ = given_up_ || bytes > message_max;
    return !given_up_;
  }

 private:
  bool given_up_ = false;
};

class plain_line {
 public:
  static network::rw_state read(std::size_t& done, int socket, void* to, std::size_t size) {
    return caf::policy::tcp::read_some(done, socket, to, size);
  }
  static network::rw_state write(std::size_t& done, int socket, const void* from,
                                 std::size_t size) {
    return caf::policy::tcp::write_some(done, socket, from, size);
  }
  static bool is_open() { return true; }
  static bool holds(int /*socket*/, std::size_t /*threshold*/) { return false; }
};

/// CAF's session makes the handshake; what follows it goes in batches.
class tls_line {
 public:
  /// `connection`: that of the session; null: unknown, and the session does everything.
  tls_line(caf::openssl::session_ptr session, SSL* connection)
      : session_(std::move(session)), connection_(connection) {}

  network::rw_state read(std::size_t& done, int socket, void* to, std::size_t size) {
    if (!batches(socket)) return session_->read_some(done, socket, to, size);
    return state_of(batched_->read({static_cast<std::byte*>(to), size}), done);
  }
  network::rw_state write(std::size_t& done, int socket, const void* from, std::size_t size) {
    if (!batches(socket)) return session_->write_some(done, socket, from, size);
    return state_of(batched_->write({static_cast<const std::byte*>(from), size}), done);
  }
  [[nodiscard]] bool is_open() const {
    return connection_ == nullptr || SSL_is_init_finished(connection_) == 1;
  }
  /// Whether it has read more than it has handed on.
  bool holds(int socket, std::size_t threshold) {
    return batched_ ? batched_->has_buffered() : session_->must_read_more(socket, threshold);
  }

 private:
  bool batches(int socket) {
    if (!batched_ && connection_ != nullptr && SSL_is_init_finished(connection_) == 1) {
      set_channel_binding(socket, tls_channel_binding(connection_));
      batched_ = batched_tls::take_over(connection_, socket);
    }
    return batched_ != nullptr;
  }
  static network::rw_state state_of(std::optional<std::size_t> count, std::size_t& done) {
    done = count.value_or(0);
    return count ? network::rw_state::success : network::rw_state::failure;
  }

  caf::openssl::session_ptr session_;
  SSL* connection_;
  std::unique_ptr<batched_tls> batched_;
};

/// Reads and writes for CAF's stream, whose names these are.
template <class Line>
class watched {
 public:
  watched(attentive& owner, Line line) : owner_(owner), line_(std::move(line)) {}

  network::rw_state read_some(std::size_t& done, int socket, void* to, std::size_t size) {
    if (owner_.given_up()) return network::rw_state::failure;
    const auto how = line_.read(done, socket, to, size);
    // Also for a part of a TLS record or handshake, which gives no plaintext yet.
    if (how == network::rw_state::success) owner_.heard();
    // CAF would still write all that is queued, however slow the link is.
    if (how == network::rw_state::failure) ::shutdown(socket, SHUT_RDWR);
    if (line_.is_open()) owner_.opened();
    return how;
  }
  network::rw_state write_some(std::size_t& done, int socket, const void* from, std::size_t size) {
    const auto how = line_.write(done, socket, from, size);
    if (line_.is_open()) owner_.opened();
    return how;
  }
  bool must_read_more(int socket, std::size_t threshold) { return line_.holds(socket, threshold); }

 private:
  attentive& owner_;
  Line line_;
};

template <class Line>
class scribe final : public attentive {
 public:
  scribe(network::default_multiplexer& loop, int socket, Line line, bool speaks_first,
         std::shared_ptr<void> held)
      : attentive(network::conn_hdl_from_socket(socket)),
        held_(std::move(held)),
        socket_(std::make_shared<open_socket>()),
        stream_(loop, socket, static_cast<attentive&>(*this), std::move(line)),
        speaks_first_(speaks_first),
        is_open_(!speaks_first) {
    socket_->number = socket;
  }
  ~scribe() override {
    const std::scoped_lock lock(socket_->guard);
    set_channel_binding(socket_->number, {});
    socket_->number = -1;  // the stream closes it next
  }

  void configure_read(caf::io::receive_policy::config config) override {
    stream_.configure_read(allow(config.second) ? config : caf::io::receive_policy::exactly(1));
    if (std::exchange(launched_, true)) return;
    heard();  // CAF takes a new connection for silent since the epoch, and ends it at its next tick
    stream_.start(this);
    if (speaks_first_) stream_.force_empty_write(this);
  }
  void ack_writes(bool enable) override { stream_.ack_writes(enable); }
  std::vector<char>& wr_buf() override { return is_open_ ? stream_.wr_buf() : held_back_; }
  void opened() override {
    if (std::exchange(is_open_, true)) return;
    stream_.wr_buf() = std::move(held_back_);
    flush();
  }
  std::vector<char>& rd_buf() override { return stream_.rd_buf(); }
  void flush() override { stream_.flush(this); }
  void graceful_shutdown() override {
    stream_.graceful_shutdown();
    detach(&stream_.backend(), false);
    cut_when_idle(socket_);
  }
  void add_to_loop() override { stream_.activate(this); }
  void remove_from_loop() override { stream_.passivate(); }
  [[nodiscard]] std::string addr() const override {
    const auto found = network::remote_addr_of_fd(stream_.fd());
    return found ? *found : std::string();
  }
  [[nodiscard]] std::uint16_t port() const override {
    const auto found = network::remote_port_of_fd(stream_.fd());
    return found ? *found : std::uint16_t{0};
  }

 private:
  std::shared_ptr<void> held_;
  std::shared_ptr<open_socket> socket_;
  network::stream_impl<watched<Line>> stream_;
  bool speaks_first_;  // TLS, whose handshake has more to say
  bool is_open_;
  /// Until the handshake is done: CAF would poll the socket all the time to write it.
  std::vector<char> held_back_;
  bool launched_ = false;
};

template <class Line>
caf::io::scribe_ptr make(caf::actor_system& system, int socket, Line line, bool speaks_first,
                         std::shared_ptr<void> held) {
  auto& loop = dynamic_cast<network::default_multiplexer&>(system.middleman().backend());
  return caf::make_counted<scribe<Line>>(loop, socket, std::move(line), speaks_first,
                                         std::move(held));
}

/// Null: it cannot begin, or the files that were sound when the process started are so no more.
caf::openssl::session_ptr begin_tls(caf::actor_system& system, int socket, socket_end end) {
  const tls_guard_scope guarded(socket);
  try {
    return caf::openssl::make_session(system, socket, end == socket_end::accepted);
  } catch (const std::exception&) {
    return nullptr;
  }
}

}  // namespace

caf::io::scribe_ptr make_scribe(caf::actor_system& system, int socket, socket_end end, bool tls,
                                std::shared_ptr<void> held) {
  set_channel_binding(socket, tls ? std::string() : local_channel_binding(socket));
  if (!tls) return make(system, socket, plain_line(), false, std::move(held));
  if (auto session = begin_tls(system, socket, end)) {
    tls_line line(std::move(session), tls_guard_scope::connection());
    return make(system, socket, std::move(line), true, std::move(held));
  }
  network::close_socket(socket);
  return nullptr;
}

}  // namespace starling::actors
