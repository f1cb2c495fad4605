#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/network/calls/call_message.hpp"

namespace starling::actors {

/// Decides from its first segment whether a message is expected.
using segment_filter = std::function<bool(const messages::call_segment&)>;

/// Joins the segments of one stream. Memory: at most twice what has arrived of one message,
/// whatever size it announces, and none for a message that is not expected.
class message_assembly {
 public:
  enum class status : unsigned char {
    incomplete,
    complete,    ///< `take` returns the message.
    unexpected,  ///< The filter has rejected the message that begins here; it is skipped.
    malformed,   ///< The segment is too long, or does not continue its message.
  };

  /// After `malformed` the assembly must be replaced.
  status add(const messages::call_segment& segment, const segment_filter& expected);
  call_message take();
  /// Whether a message has begun that is not skipped.
  [[nodiscard]] bool collecting() const { return missing_ > 0 && !skipping_; }
  [[nodiscard]] std::size_t allocated() const { return bytes_.capacity(); }

 private:
  void append(std::span<const std::byte> bytes);

  call_message header_;
  std::uint64_t size_ = 0;
  std::uint64_t missing_ = 0;
  bool skipping_ = false;
  std::vector<std::byte> bytes_;
};

}  // namespace starling::actors
