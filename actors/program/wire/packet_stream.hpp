#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "messages/types/time.hpp"
#include "messages/vocabulary/program_messages.hpp"

namespace starling::programs {

inline constexpr std::size_t fragment_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t item_bytes_max = std::size_t{1} << 28U;
/// Packets that may be unacknowledged, in each direction.
inline constexpr std::uint64_t packet_window = 16;

/// Carries items in both directions between two members: in order and exactly once, over links that
/// lose, repeat and reorder packets.
///
/// Memory: what is not yet acknowledged, one window, and unread items of twice `item_bytes_max`.
/// RFC:    6582 (NewReno), for what is sent again after a timeout.
class packet_stream {
 public:
  enum class fault : unsigned char {
    malformed,  ///< A fragment or an item is too long, or has no header.
    restarted,  ///< The peer acknowledges what was never sent: this end has lost its state.
  };

  /// `timeout`: how long to wait for an acknowledgement.
  explicit packet_stream(messages::duration timeout) : timeout_(timeout) {}

  /// `item` has at most `item_bytes_max` bytes.
  void send(std::span<const std::byte> item);
  /// Takes a packet of the peer. After a fault the stream is of no use.
  [[nodiscard]] std::optional<fault> receive(const messages::program_packet& packet,
                                             messages::time_point now);
  [[nodiscard]] std::optional<std::vector<std::byte>> take_item();
  /// The packets to send now. Their `round` is the caller's to set.
  [[nodiscard]] std::vector<messages::program_packet> flush(messages::time_point now);
  /// Stops repeating what is unacknowledged.
  void abandon() { resend_at_.reset(); }

  [[nodiscard]] std::optional<messages::time_point> next_deadline() const { return resend_at_; }
  /// For how long the peer has acknowledged nothing although there was something.
  [[nodiscard]] messages::duration silence() const { return timeout_ * timeouts_; }
  [[nodiscard]] std::uint64_t resent() const { return resent_; }

 private:
  [[nodiscard]] bool assemble();

  messages::duration timeout_;
  std::deque<messages::shared_bytes> unacknowledged_;  ///< From sequence `acknowledged_ + 1` on.
  std::uint64_t acknowledged_ = 0;
  std::uint64_t sent_ = 0;
  std::uint64_t recover_until_ = 0;  ///< `sent_` at the last timeout.
  bool resend_oldest_ = false;
  std::optional<messages::time_point> resend_at_;
  std::int64_t timeouts_ = 0;  ///< In a row.
  std::uint64_t resent_ = 0;

  std::uint64_t received_ = 0;
  bool owes_acknowledgement_ = false;
  std::map<std::uint64_t, messages::shared_bytes> early_;
  std::vector<std::byte> partial_;
  std::deque<std::vector<std::byte>> items_;
  std::size_t unread_bytes_ = 0;
};

}  // namespace starling::programs
