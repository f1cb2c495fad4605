#pragma once

#include <deque>
#include <optional>

#include "actors/network/peer/interface/peer_events.hpp"

namespace starling::actors {

/// The events that a user has not yet read. Those that do not fit are dropped, and a warning with
/// their number takes their place.
class peer_event_queue {
 public:
  /// What an event counts for, besides its payload.
  static constexpr std::size_t event_overhead = 512;

  explicit peer_event_queue(messages::byte_count bytes_max) : bytes_max_(bytes_max.value) {}

  /// An empty queue takes an event of any size.
  void push(peer_event event);
  std::optional<peer_event> pop();
  [[nodiscard]] bool empty() const { return events_.empty() && dropped_ == 0; }

 private:
  void warn_of_dropped();

  std::uint64_t bytes_max_;
  std::deque<peer_event> events_;
  std::uint64_t bytes_ = 0;
  std::uint64_t dropped_ = 0;
};

}  // namespace starling::actors
