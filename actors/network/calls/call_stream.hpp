#pragma once

#include <chrono>
#include <deque>
#include <optional>
#include <vector>

#include "actors/network/calls/message_assembly.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

struct stream_limits {
  std::size_t segment_max = messages::call_segment_max;
  /// Unacknowledged bytes. A courier's credit covers them, so that its queue drops none.
  std::size_t window = std::size_t{5} << 20U;
  messages::duration probe_after = std::chrono::seconds(1);
};

/// Delivers messages to one other host in order and at most once, over connections that lose
/// frames and end (go-back-N). A pair of sessions names the stream: when either end takes a new
/// session, both forget all messages.
class call_stream {
 public:
  /// What a frame has caused.
  struct outcome {
    bool restarted = false;    ///< All earlier messages are forgotten.
    bool established = false;  ///< The handshake on this connection is complete now.
    bool rejected = false;     ///< The frame breaks the protocol, or begins an unexpected message.
    std::optional<call_message> message{};
  };

  /// `session`: not 0, and different for each process.
  explicit call_stream(std::uint64_t session, const stream_limits& limits = {})
      : limits_(limits), session_(session) {}

  /// There is a new connection with a host that speaks this protocol.
  void connect();
  void disconnect();
  /// Forgets all messages, and makes the peer do so.
  void reset();
  void send(call_message message);
  outcome receive(const messages::call_frame& frame, const segment_filter& expected,
                  messages::time_point now);
  /// The frames to send now.
  std::vector<messages::call_frame> poll(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  [[nodiscard]] bool established() const { return established_; }
  /// Whether the peer has acknowledged everything.
  [[nodiscard]] bool idle() const { return queue_.empty() && unacknowledged_.empty(); }
  /// When a message of several segments last advanced, in either direction.
  [[nodiscard]] messages::time_point last_transfer() const { return last_transfer_; }

 private:
  struct slice {
    call_message message;
    std::span<const std::byte> bytes;
  };

  void clear();
  void acknowledge(std::uint64_t received, messages::time_point now);
  void take_segment(const messages::call_frame& frame, const segment_filter& expected,
                    outcome& out);
  void fill_window();
  [[nodiscard]] messages::call_frame header(messages::call_signal signal) const;

  stream_limits limits_;
  std::uint64_t session_;
  std::uint64_t peer_session_ = 0;
  bool connected_ = false;
  bool established_ = false;
  std::optional<messages::call_signal> due_;  // what the peer is to hear next, beside data
  messages::time_point probe_at_{};
  messages::time_point last_transfer_{};

  std::deque<call_message> queue_;
  std::size_t offset_ = 0;  // into the first message of the queue
  std::deque<slice> unacknowledged_;
  std::size_t window_used_ = 0;
  std::uint64_t acknowledged_ = 0;  // the sequence number of the first unacknowledged segment
  std::size_t sent_ = 0;            // unacknowledged segments that are under way

  std::uint64_t received_ = 0;
  bool gap_reported_ = false;
  message_assembly assembly_;
};

}  // namespace starling::actors
