#include "actors/network/peer/session/peer_session.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "actors/network/peer/session/link_hello.hpp"
#include "messages/codec/decode.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors {

namespace {

constexpr std::chrono::milliseconds handshake_retry_interval{500};
constexpr int heartbeats_per_silence = 6;
/// Proxies close a connection that is idle for a minute.
constexpr std::chrono::milliseconds heartbeat_interval_max{15'000};
/// A goodbye is not acknowledged, so on a lossy link only repeating it gets the reason across.
constexpr int goodbye_copies = 3;

std::string milliseconds_text(messages::duration time) {
  return std::to_string(std::chrono::floor<std::chrono::milliseconds>(time).count()) + " ms";
}

messages::duration heartbeat_interval_for(std::uint32_t silence_max_ms) {
  const auto silence = std::max(std::chrono::milliseconds(silence_max_ms), peer_timeout_min);
  return std::min(silence / heartbeats_per_silence, heartbeat_interval_max);
}

close_cause cause_of(const messages::peer_goodbye& goodbye) {
  const bool known = goodbye.reason < close_reason_count;
  return {known ? static_cast<close_reason>(goodbye.reason) : close_reason::disconnected,
          messages::printable(goodbye.detail), true};
}

}  // namespace

peer_session::peer_session(session_id id, link_terms terms,
                           const messages::agreement_seed& ephemeral,
                           const session_context& context, peer_effects& out)
    : id_(id),
      terms_(std::move(terms)),
      ephemeral_(ephemeral),
      hello_(hello_frame(context.options, ephemeral_->public_key())),
      started_(context.now.steady),
      handshake_deadline_(started_ + context.options.handshake_timeout),
      silence_max_(context.options.silence_max) {
  send_handshake(context, out);
}

session_input peer_session::receive(std::vector<std::byte> frame, const session_context& context,
                                    peer_effects& out) {
  const auto now = context.now.steady;
  const bool admitted = state_ == session_state::admitted || state_ == session_state::joined;
  if (const auto limit = admitted ? peer_frame_max : handshake_frame_max; frame.size() > limit) {
    close({close_reason::protocol_error, "a frame has " + std::to_string(frame.size()) +
                                             " bytes; the limit is " + std::to_string(limit)},
          now, out);
    return frame_dropped{};
  }
  if (is_hello_frame(frame)) return receive_hello(frame, context, out);
  if (!cipher_) return frame_dropped{};

  const auto opened = cipher_->open(frame);
  if (!opened && opened.error() == link_open_error::unauthenticated) return frame_dropped{};
  peer_ = cipher_->peer();
  if (!opened) {
    if (admitted) return frame_badly_signed{};
    // Strangers can make keys without end, so banning them would only fill the list.
    close({close_reason::protocol_error, "the handshake has a bad signature"}, now, out);
    return frame_dropped{};
  }
  last_received_ = now;
  hello_ = std::vector<std::byte>();
  if (opened->kind == link_payload::control) return receive_control(*opened, context, out);
  if (opened->kind != link_payload::application || opened->bytes.size() > peer_message_max ||
      !join_if_admitted(out)) {
    return frame_dropped{};
  }
  return message_received{id_, *peer_, {opened->bytes.begin(), opened->bytes.end()}};
}

session_input peer_session::receive_hello(std::span<const std::byte> frame,
                                          const session_context& context, peer_effects& out) {
  if (state_ != session_state::awaiting_hello) return frame_dropped{};
  const auto hello = read_hello(frame, context.options);
  if (hello) cipher_ = link_cipher::agree(context.options, *ephemeral_, *hello);
  if (!cipher_) {
    const close_cause weak_key{close_reason::protocol_error, "the other side sent a weak key"};
    close(hello ? weak_key : hello.error(), context.now.steady, out);
    return frame_dropped{};
  }
  ephemeral_.reset();
  state_ = session_state::awaiting_credentials;
  send_credentials(context, out);
  return frame_consumed{};
}

session_input peer_session::receive_control(const opened_payload& opened,
                                            const session_context& context, peer_effects& out) {
  auto control = messages::decode<messages::peer_control>(
      opened.bytes, {.bytes_max = peer_frame_max, .elements_max = close_detail_max});
  if (!control) return frame_dropped{};
  if (const auto* goodbye = std::get_if<messages::peer_goodbye>(&*control)) {
    close(cause_of(*goodbye), context.now.steady, out);
    return frame_consumed{};
  }
  if (const auto* credentials = std::get_if<messages::peer_credentials>(&*control)) {
    if (!opened.is_signed) return frame_dropped{};
    receive_credentials(*credentials, context, out);
    return frame_consumed{};
  }
  if (!join_if_admitted(out)) return frame_dropped{};
  if (std::holds_alternative<messages::peer_heartbeat>(*control)) return frame_consumed{};
  return std::move(*control);
}

void peer_session::receive_credentials(const messages::peer_credentials& credentials,
                                       const session_context& context, peer_effects& out) {
  const auto now = context.now.steady;
  if (state_ == session_state::awaiting_credentials) {
    auto grant = admit_peer(cipher_->peer(), credentials, terms_, context);
    if (!grant) return close(grant.error(), now, out);
    grant_ = std::move(*grant);
    clock_offset_ = std::chrono::seconds(clamp_to_calendar(credentials.clock_seconds) -
                                         context.now.wall_seconds());
    heartbeat_interval_ = heartbeat_interval_for(credentials.silence_max_ms);
    state_ = session_state::admitted;
  }
  send_control(messages::peer_heartbeat{}, now, out);
}

bool peer_session::join_if_admitted(peer_effects& out) {
  if (state_ == session_state::admitted) {
    state_ = session_state::joined;
    out.emplace_back(peer_joined{id_, cipher_->peer(), cipher_->key(), grant_.role, clock_offset_});
  }
  return state_ == session_state::joined;
}

void peer_session::advance(const session_context& context, peer_effects& out) {
  const auto now = context.now.steady;
  if (state_ != session_state::joined) {
    if (now >= handshake_deadline_) {
      return close({close_reason::handshake_timeout,
                    "the handshake took longer than " +
                        milliseconds_text(context.options.handshake_timeout)},
                   now, out);
    }
    if (now >= retry_at_) send_handshake(context, out);
    return;
  }
  if (now >= last_received_ + silence_max_) {
    return close({close_reason::silent, "nothing arrived for " + milliseconds_text(silence_max_)},
                 now, out);
  }
  if (grant_.expires_seconds && *grant_.expires_seconds <= context.now.wall_seconds()) {
    return close({close_reason::ticket_expired,
                  ticket_expiry_text(*grant_.expires_seconds, context.now.wall_seconds(),
                                     context.now.wall_seconds() + clock_offset_.count())},
                 now, out);
  }
  if (now >= last_sent_ + heartbeat_interval_) send_control(messages::peer_heartbeat{}, now, out);
}

messages::time_point peer_session::next_deadline() const {
  if (state_ != session_state::joined) return std::min(handshake_deadline_, retry_at_);
  return std::min(last_received_ + silence_max_, last_sent_ + heartbeat_interval_);
}

void peer_session::send_handshake(const session_context& context, peer_effects& out) {
  if (!hello_.empty()) send_frame(hello_, context.now.steady, out);
  if (cipher_) send_credentials(context, out);
  retry_at_ = context.now.steady + handshake_retry_interval;
}

void peer_session::send_credentials(const session_context& context, peer_effects& out) {
  messages::peer_credentials credentials;
  if (context.options.invitation) credentials.invitations.push_back(*context.options.invitation);
  credentials.clock_seconds = context.now.wall_seconds();
  credentials.silence_max_ms = static_cast<std::uint32_t>(
      std::chrono::floor<std::chrono::milliseconds>(silence_max_).count());
  send_control(std::move(credentials), context.now.steady, out);
}

void peer_session::send_application(std::span<const std::byte> payload, messages::time_point now,
                                    peer_effects& out) {
  send_frame(cipher_->seal(link_payload::application, payload, false, now - started_), now, out);
}

void peer_session::send_control(const messages::peer_control& control, messages::time_point now,
                                peer_effects& out) {
  const bool sign = std::holds_alternative<messages::peer_credentials>(control);
  const auto payload = messages::encode(control).value();
  send_frame(cipher_->seal(link_payload::control, payload, sign, now - started_), now, out);
}

void peer_session::send_frame(std::vector<std::byte> frame, messages::time_point now,
                              peer_effects& out) {
  last_sent_ = now;
  if (!frame.empty()) out.emplace_back(write_frame{id_, std::move(frame)});
}

void peer_session::close(close_cause cause, messages::time_point now, peer_effects& out) {
  if (cipher_ && !cause.by_remote && cause.reason != close_reason::link_closed) {
    const messages::peer_goodbye goodbye{static_cast<std::uint8_t>(cause.reason),
                                         cause.detail.substr(0, close_detail_max)};
    for (int copy = 0; copy < goodbye_copies; ++copy) send_control(goodbye, now, out);
  }
  out.emplace_back(close_link{id_, cause});
  if (state_ == session_state::joined) {
    out.emplace_back(peer_left{id_, cipher_->peer(), std::move(cause)});
  } else {
    out.emplace_back(peer_rejected{id_, peer_, std::move(cause)});
  }
  state_ = session_state::closed;
}

}  // namespace starling::actors
