#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "actors/network/peer/session/link_cipher.hpp"
#include "actors/network/peer/session/peer_admission.hpp"

namespace starling::actors {

enum class session_state : std::uint8_t {
  awaiting_hello,
  awaiting_credentials,  ///< The keys are agreed.
  admitted,              ///< This side accepts the other, and waits to be accepted.
  joined,
  closed,
};

/// The session has dealt with the frame.
struct frame_consumed {};
/// The frame was malformed, forged or replayed.
struct frame_dropped {};
/// An admitted peer sent a bad signature under the link's key.
struct frame_badly_signed {};
/// What a frame leaves for the session's owner to do. `messages::peer_control` is about topics or
/// content.
using session_input = std::variant<frame_consumed, frame_dropped, frame_badly_signed,
                                   message_received, messages::peer_control>;

/// One link, from its handshake to its end: keys, admission, heartbeats and timeouts.
///
/// It emits its own frames, `peer_joined`, and exactly one `close_link` together with `peer_left`
/// or `peer_rejected`. Both ends behave the same, whichever of them dialed.
class peer_session {
 public:
  /// Sends the hello.
  peer_session(session_id id, link_terms terms, const messages::agreement_seed& ephemeral,
               const session_context& context, peer_effects& out);

  session_input receive(std::vector<std::byte> frame, const session_context& context,
                        peer_effects& out);
  /// Does what is due: a handshake retry, a heartbeat or a timeout.
  void advance(const session_context& context, peer_effects& out);
  /// After `advance` at `now`, this is later than `now`.
  [[nodiscard]] messages::time_point next_deadline() const;

  /// These two need agreed keys.
  void send_application(std::span<const std::byte> payload, messages::time_point now,
                        peer_effects& out);
  void send_control(const messages::peer_control& control, messages::time_point now,
                    peer_effects& out);
  /// Sends a goodbye where the other side can still read one, and does not know the cause yet.
  void close(close_cause cause, messages::time_point now, peer_effects& out);

  [[nodiscard]] session_state state() const { return state_; }
  /// None until the other side has proved that it holds its key.
  [[nodiscard]] const std::optional<messages::peer_id>& peer() const { return peer_; }

 private:
  session_input receive_hello(std::span<const std::byte> frame, const session_context& context,
                              peer_effects& out);
  session_input receive_control(const opened_payload& opened, const session_context& context,
                                peer_effects& out);
  void receive_credentials(const messages::peer_credentials& credentials,
                           const session_context& context, peer_effects& out);
  /// Any envelope but credentials or a goodbye means that the other side has admitted this one.
  /// Returns whether the session is joined.
  bool join_if_admitted(peer_effects& out);
  void send_handshake(const session_context& context, peer_effects& out);
  void send_credentials(const session_context& context, peer_effects& out);
  void send_frame(std::vector<std::byte> frame, messages::time_point now, peer_effects& out);

  session_id id_;
  link_terms terms_;
  session_state state_ = session_state::awaiting_hello;
  std::optional<messages::agreement_pair> ephemeral_;  ///< Wiped once the keys are agreed.
  std::vector<std::byte> hello_;                       ///< Empty once the other side has it.
  std::optional<link_cipher> cipher_;
  std::optional<messages::peer_id> peer_;
  admission_grant grant_;
  std::chrono::seconds clock_offset_{};

  messages::time_point started_;
  messages::time_point handshake_deadline_;
  messages::time_point retry_at_;
  messages::time_point last_sent_;
  messages::time_point last_received_;
  messages::duration silence_max_;
  messages::duration heartbeat_interval_{};
};

}  // namespace starling::actors
