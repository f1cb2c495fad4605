#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// What waits to be sent to one host, not yet encoded or sealed. A waiting chunk is a view of its
/// tensor, so a tensor that goes to many hosts is in memory once.
class dispatch_queue {
 public:
  explicit dispatch_queue(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Drops the oldest messages where there is no room, and returns how many.
  /// An `urgent` one overtakes all but postings, whose receiver needs them in order.
  std::size_t push(messages::dispatch what, bool urgent = false);
  std::optional<messages::dispatch> pop();
  /// Whether the outline of exactly this message waits, so that sending it again would add nothing.
  /// A compressed tensor is not recognised.
  [[nodiscard]] bool holds(messages::letter what) const;
  /// Returns how many messages are lost.
  std::size_t clear();
  /// Changes the limit, from the next `push` on.
  void resize(std::size_t bytes_max) { bytes_max_ = bytes_max; }
  /// The encoded size of all that waits.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct entry {
    messages::dispatch what;
    std::size_t bytes;
  };
  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::deque<entry> entries_;  // the oldest first
};

}  // namespace starling::actors
