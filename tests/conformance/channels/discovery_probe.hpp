#pragma once

#include <deque>

#include "tests/conformance/channels/probe.hpp"
#include "transports/catalogue/channels.hpp"
#include "transports/ip/datagram_port_driver.hpp"

namespace starling::conformance {

/// A discovery group on loopback. Its socket reserves a port number that no other test has.
struct loopback_group {
  std::unique_ptr<transports::datagram_port> socket =
      transports::datagram_port::open(transports::parse_endpoint("udp://127.0.0.1:0").value(), {})
          .value();
  transports::discovery_options options{
      .port = transports::parse_endpoint("udp://" + socket->address()).value().port,
      .interval = std::chrono::milliseconds(20),
      .lifetime = std::chrono::hours(1)};
};

/// Collects the events of discovery, and waits at most ten seconds for each.
class discovery_probe {
 public:
  explicit discovery_probe(const transports::discovery_options& options) {
    transports::discovery_events events;
    events.found = [this](const auto& address) { push(found_, address); };
    events.lost = [this](const auto& address) { push(lost_, address); };
    auto made = transports::discover(events, options);
    REQUIRE_MESSAGE(made, (made ? "" : made.error()));
    discoverer_ = std::move(*made);
  }

  std::string next_found() { return pop(found_); }
  std::string next_lost() { return pop(lost_); }
  [[nodiscard]] std::uint64_t rejected() const { return discoverer_->rejected(); }

 private:
  void push(std::deque<std::string>& queue, const transports::endpoint& address) {
    const std::scoped_lock lock(mutex_);
    queue.push_back(to_string(address));
    changed_.notify_all();
  }
  std::string pop(std::deque<std::string>& queue) {
    std::unique_lock lock(mutex_);
    REQUIRE(changed_.wait_for(lock, std::chrono::seconds(10), [&] { return !queue.empty(); }));
    auto address = queue.front();
    queue.pop_front();
    return address;
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> found_;
  std::deque<std::string> lost_;
  std::unique_ptr<transports::discoverer> discoverer_;  ///< Last, so that it stops first.
};

}  // namespace starling::conformance
