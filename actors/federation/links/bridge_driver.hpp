#pragma once

#include <array>
#include <deque>
#include <list>
#include <memory>
#include <mutex>

#include "actors/federation/format/run_plan.hpp"
#include "transports/channel/channel.hpp"
#include "transports/http/channel/routes_driver.hpp"

namespace starling::actors::federation {

/// Passes frames between two channels, and pauses one while the other is full or missing. It lives
/// until both have closed. Any thread may use it.
class channel_bridge : public std::enable_shared_from_this<channel_bridge> {
 public:
  /// Returns the events for the channel. A side, 0 or 1, that is taken closes it.
  transports::channel_events attach(std::size_t side,
                                    const std::shared_ptr<transports::channel>& channel);
  void close();
  [[nodiscard]] bool is_closed() const;
  [[nodiscard]] bool is_complete() const;

 private:
  struct end {
    std::shared_ptr<transports::channel> channel;
    std::deque<std::vector<std::byte>> unsent;
    bool paused = false;
  };

  /// The caller holds the mutex.
  void flush(std::size_t side);

  mutable std::mutex mutex_;
  std::array<end, 2> ends_;
  bool closed_ = false;
};

/// Takes channels whose first frame is a signed request for a link.
class link_acceptor {
 public:
  /// Takes the verified statement, and returns the events for the later frames. Throws to reject.
  using handler = std::function<transports::channel_events(
      const json&, const std::shared_ptr<transports::channel>&)>;

  explicit link_acceptor(handler on_link) : on_link_(std::move(on_link)) {}

  /// This object must outlive the server.
  transports::http_accept_callback callback();
  /// Closes the channels that have sent no request for ten seconds.
  void expire();

 private:
  struct arrival;

  handler on_link_;
  std::mutex mutex_;
  std::list<std::weak_ptr<arrival>> arrivals_;
};

}  // namespace starling::actors::federation
