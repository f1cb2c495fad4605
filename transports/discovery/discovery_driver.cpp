#include "transports/discovery/discovery_driver.hpp"

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <atomic>

#include "transports/channel/now_driver.hpp"
#include "transports/discovery/listener_directory.hpp"
#include "transports/ip/datagram_port_driver.hpp"

namespace starling::transports {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;

messages::failure<std::string> discovery_error(const std::string& reason) {
  return {"discovery: " + reason};
}

/// Returns the first problem, or an empty string.
std::string check_discovery_options(const discovery_options& options) {
  if (options.service.empty() || options.service.size() > announcement::service_bytes_max) {
    return "service must have 1 to 64 bytes";
  }
  if (options.port == 0) return "port must be between 1 and 65535";
  if (options.listeners_max == 0) return "listeners_max must be at least 1";
  if (options.interval.count() <= 0) return "interval must be at least 1 ms";
  if (options.lifetime <= options.interval || options.lifetime > announcement::lifetime_max) {
    return "lifetime must be longer than interval, and at most 24 hours";
  }
  error_code error;
  const auto group = asio::ip::make_address_v4(options.group, error);
  if (error) return "group must be an IPv4 address, not \"" + options.group + '"';
  const auto local = asio::ip::make_address_v4(options.local_address, error);
  if (error) return "local_address must be an IPv4 address, not \"" + options.local_address + '"';
  if (!group.is_multicast() && group.is_loopback() != local.is_loopback()) {
    return "local_address must be this machine's address in the network of " + options.group;
  }
  return {};
}

messages::result<std::unique_ptr<datagram_port>, std::string> join_discovery_group(
    const discovery_options& options, datagram_port::heard on_datagram) {
  if (const auto problem = check_discovery_options(options); !problem.empty()) {
    return discovery_error(problem);
  }
  const endpoint local{channel_kind::udp, options.local_address};
  const endpoint group{channel_kind::udp, options.group, options.port};
  auto port = datagram_port::open(local, std::move(on_datagram), group);
  if (!port) return discovery_error(port.error());
  if (!(*port)->in_group()) {
    return discovery_error("group must be a broadcast or multicast address, not " + options.group);
  }
  return port;
}

/// Closes the port after its queued datagrams have been sent and its callback has returned.
void close_port_later(std::unique_ptr<datagram_port> port) {
  asio::post(io_thread(), [port = std::move(port)] {});
}

/// Repeats one announcement. Used on the I/O thread.
class announcement_sender : public std::enable_shared_from_this<announcement_sender> {
 public:
  announcement_sender(std::unique_ptr<datagram_port> port, const endpoint& address,
                      const discovery_options& options)
      : port_(std::move(port)),
        group_(options.group + ':' + std::to_string(options.port)),
        announcement_(encode_announcement({options.service, address, options.lifetime})),
        withdrawal_(encode_announcement({options.service, address})),
        interval_(options.interval),
        emulated_(options.emulate ? options.emulate() : nullptr) {}

  void repeat() {
    if (!port_) return;
    std::vector delays{messages::duration::zero()};
    if (emulated_) emulated_->carry({{0}, {1}, {announcement_.size()}}, now() - start_, delays);
    for (const auto delay : delays) send_after(delay);
    timer_.expires_after(interval_);
    timer_.async_wait([self = shared_from_this()](error_code) { self->repeat(); });
  }

  /// The withdrawal bypasses the emulator, because the socket closes next.
  void stop() {
    timer_.cancel();
    port_->send(group_, withdrawal_);
    close_port_later(std::move(port_));
  }

 private:
  void send_after(messages::duration delay) {
    const auto timer = std::make_shared<asio::steady_timer>(io_thread(), delay);
    timer->async_wait([self = shared_from_this(), timer](error_code) {
      if (self->port_) self->port_->send(self->group_, self->announcement_);
    });
  }

  std::unique_ptr<datagram_port> port_;  ///< Null once stopped.
  std::string group_;
  std::vector<std::byte> announcement_;
  std::vector<std::byte> withdrawal_;
  messages::duration interval_;
  std::shared_ptr<link> emulated_;
  messages::time_point start_ = now();
  asio::steady_timer timer_{io_thread()};
};

/// Feeds a directory and reports its changes. Used on the I/O thread.
class announcement_receiver : public std::enable_shared_from_this<announcement_receiver> {
 public:
  announcement_receiver(discovery_events events, const discovery_options& options)
      : events_(std::move(events)), directory_(options.service, options.listeners_max) {}

  /// `sender`: IP:PORT.
  void receive(std::span<const std::byte> datagram, const std::string& sender) {
    report(directory_.receive(datagram, sender.substr(0, sender.rfind(':')), now()));
  }
  void stop() {
    stopped_ = true;
    timer_.cancel();
  }
  /// May be called from any thread.
  [[nodiscard]] std::uint64_t rejected() const { return rejected_; }

 private:
  /// Any event may call `stop`.
  void report(const listener_directory::changes& changes) {
    if (changes.rejected) {
      ++rejected_;
      return;
    }
    for (const auto& address : changes.found) {
      if (!stopped_ && events_.found) events_.found(address);
    }
    for (const auto& address : changes.lost) {
      if (!stopped_ && events_.lost) events_.lost(address);
    }
    const auto deadline = directory_.next_deadline();
    if (stopped_ || !deadline) return;
    timer_.expires_at(*deadline);
    timer_.async_wait([self = shared_from_this()](error_code cancelled) {
      if (!cancelled) self->report(self->directory_.expire(now()));
    });
  }

  discovery_events events_;
  listener_directory directory_;
  asio::steady_timer timer_{io_thread()};
  std::atomic<std::uint64_t> rejected_ = 0;
  bool stopped_ = false;
};

class running_announcer final : public announcer {
 public:
  explicit running_announcer(std::shared_ptr<announcement_sender> sender)
      : sender_(std::move(sender)) {}
  ~running_announcer() override {
    do_on_io_thread([this] { sender_->stop(); });
    do_on_io_thread([] {});  // Waits for the withdrawal, in case the process exits next.
  }

 private:
  std::shared_ptr<announcement_sender> sender_;
};

class running_discoverer final : public discoverer {
 public:
  running_discoverer(std::unique_ptr<datagram_port> port,
                     std::shared_ptr<announcement_receiver> receiver)
      : port_(std::move(port)), receiver_(std::move(receiver)) {}
  ~running_discoverer() override {
    do_on_io_thread([this] { receiver_->stop(); });
    close_port_later(std::move(port_));
  }
  [[nodiscard]] std::uint64_t rejected() const override { return receiver_->rejected(); }

 private:
  std::unique_ptr<datagram_port> port_;
  std::shared_ptr<announcement_receiver> receiver_;
};

}  // namespace

messages::result<std::unique_ptr<announcer>, std::string> announce(
    const listener& listening, const discovery_options& options) {
  const auto address = parse_endpoint(listening.address());
  if (!address) return discovery_error(address.error());
  auto port = join_discovery_group(options, {});
  if (!port) return messages::failure<std::string>{port.error()};
  if (!reachable_address(*address, options.local_address)) {
    return discovery_error("other machines cannot reach " + listening.address() +
                           "; listen on a network address, or announce on loopback");
  }
  const auto sender = std::make_shared<announcement_sender>(std::move(*port), *address, options);
  asio::post(io_thread(), [sender] { sender->repeat(); });
  return std::unique_ptr<announcer>(std::make_unique<running_announcer>(sender));
}

messages::result<std::unique_ptr<discoverer>, std::string> discover(
    discovery_events events, const discovery_options& options) {
  const auto receiver = std::make_shared<announcement_receiver>(std::move(events), options);
  auto port = join_discovery_group(options, [receiver](const auto& datagram, const auto& sender) {
    receiver->receive(datagram, sender);
  });
  if (!port) return messages::failure<std::string>{port.error()};
  return std::unique_ptr<discoverer>(
      std::make_unique<running_discoverer>(std::move(*port), receiver));
}

}  // namespace starling::transports
