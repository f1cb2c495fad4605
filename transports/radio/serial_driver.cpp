#include "transports/radio/serial_driver.hpp"

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/serial_port.hpp>

#include <fcntl.h>
#include <sys/file.h>

namespace starling::transports {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using any_stream = asio::generic::stream_protocol;

using problem_listener = std::function<void(const std::string&)>;

struct serial_device {
  std::string path;
  unsigned baud;
};

/// Takes the advisory lock that terminal programs use. Child processes do not inherit it.
error_code lock_serial_device(int descriptor) {
  if (::fcntl(descriptor, F_SETFD, FD_CLOEXEC) == 0 && ::flock(descriptor, LOCK_EX | LOCK_NB) == 0)
    return {};
  return {errno, boost::system::system_category()};
}

std::string describe_serial_error(const error_code& error, std::size_t baud) {
  if (error == asio::error::would_block) return "another program or agent is using it";
  if (error == asio::error::invalid_argument) {
    return "it does not support " + std::to_string(baud) +
           " baud (accepted: a standard rate, such as 9600, 57600 or 921600)";
  }
  return error.message();
}

void open_line(asio::serial_port& line, const serial_device& device, auto done) {
  using port = asio::serial_port;
  error_code error;
  line.open(device.path, error);  // raw, eight bits, no parity
  if (!error) error = lock_serial_device(line.native_handle());
  if (!error) line.set_option(port::baud_rate(device.baud), error);
  if (!error) line.set_option(port::stop_bits(port::stop_bits::one), error);
  if (!error) line.set_option(port::flow_control(port::flow_control::none), error);
  done(error);
}

void open_line(any_stream::socket& line, const any_stream::endpoint& to, auto done) {
  line.async_connect(to, done);
  error_code not_tcp;
  line.set_option(asio::ip::tcp::no_delay(true), not_tcp);
}

/// Its handlers run inside `write` and `read`, on the caller's thread.
template <class Stream, class Place>
class serial_line final : public byte_pipe {
 public:
  explicit serial_line(Place place) : place_(std::move(place)) { connect(); }
  [[nodiscard]] const error_code& error() const { return error_; }
  void report_to(problem_listener listener) { on_problem_ = std::move(listener); }

  void write(std::span<const std::byte> bytes) override {
    poll();
    if (!stream_.is_open()) connect();
    if (unsent_.size() + bytes.size() <= queue_bytes_max)
      unsent_.insert(unsent_.end(), bytes.begin(), bytes.end());
    send();
    poll();
  }
  std::vector<std::byte> read() override {
    poll();
    return std::exchange(received_, {});
  }

 private:
  void poll() {
    context_.restart();
    for (int most = 256; most > 0 && context_.poll_one() > 0;) --most;
  }
  bool failed(const error_code& error) {
    if (error && error != asio::error::operation_aborted) {
      error_ = error;
      if (on_problem_ && !std::exchange(has_reported_, true))
        on_problem_(error == asio::error::eof ? "the other end has closed it" : error.message());
      error_code closed_already;
      stream_.close(closed_already);
      may_send_ = false;
    }
    return error.failed();
  }
  void connect() {
    unsent_.clear();  // its time on air is over
    open_line(stream_, place_, [this](error_code error) {
      if (failed(error)) return;
      may_send_ = true;
      send();
      receive();
    });
  }
  void send() {
    if (!may_send_ || unsent_.empty()) return;
    may_send_ = false;
    sending_ = std::exchange(unsent_, {});
    stream_.async_write_some(asio::buffer(sending_), [this](error_code error, std::size_t sent) {
      if (failed(error)) return;
      unsent_.insert(unsent_.begin(), sending_.data() + sent, sending_.data() + sending_.size());
      may_send_ = true;
      send();
    });
  }
  void receive() {
    stream_.async_read_some(asio::buffer(piece_), [this](error_code error, std::size_t size) {
      if (failed(error)) return;
      has_reported_ = false;
      if (received_.size() + size <= queue_bytes_max)
        received_.insert(received_.end(), piece_.data(), piece_.data() + size);
      receive();
    });
  }

  Place place_;
  asio::io_context context_;
  Stream stream_{context_};
  error_code error_;
  problem_listener on_problem_;
  bool has_reported_ = false;
  bool may_send_ = false;
  std::vector<std::byte> unsent_, sending_, received_;
  std::array<std::byte, 4096> piece_{};
};

std::unique_ptr<byte_pipe> socket_line(const any_stream::endpoint& to, problem_listener listener) {
  auto line = std::make_unique<serial_line<any_stream::socket, any_stream::endpoint>>(to);
  line->report_to(std::move(listener));
  return line;
}

}  // namespace

messages::result<std::unique_ptr<byte_pipe>, std::string> open_serial(const std::string& port,
                                                                      std::size_t baud,
                                                                      problem_listener on_problem) {
  if (port.starts_with('/')) {
    auto line = std::make_unique<serial_line<asio::serial_port, serial_device>>(
        serial_device{port, static_cast<unsigned>(baud)});
    if (line->error())
      return messages::failure{port + ": " + describe_serial_error(line->error(), baud)};
    line->report_to(std::move(on_problem));
    return std::unique_ptr<byte_pipe>(std::move(line));
  }
  if (port.starts_with("unix:") && port.size() < sizeof(sockaddr_un::sun_path)) {
    return socket_line(asio::local::stream_protocol::endpoint(port.substr(5)),
                       std::move(on_problem));
  }
  const auto at = parse_endpoint(port);
  if (!at || at->kind != channel_kind::tcp)
    return messages::failure{"'" + port + "' is not a serial line"};
  const auto address = address_of(*at);
  if (!address) return messages::failure{address.error()};
  return socket_line(asio::ip::tcp::endpoint(*address, at->port), std::move(on_problem));
}

}  // namespace starling::transports
