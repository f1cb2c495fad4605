#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "messages/protocols/peer_messages.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/types/strong.hpp"

// What a peer reports to its application.

namespace starling::actors {

/// One link of a peer. Whoever attaches the link chooses the number: not 0, and never used before
/// on this peer. Several sessions may have the same peer id.
using session_id = messages::strong<struct session_id_tag, std::uint64_t>;

/// Why a link ended. The numbers are part of the wire format: add only at the end.
enum class close_reason : std::uint8_t {
  disconnected,       ///< An application ended the session, or its peer stopped.
  link_closed,        ///< The connection ended without a goodbye.
  silent,             ///< Nothing arrived for `silence_max`.
  handshake_timeout,  ///< The handshake took longer than `handshake_timeout`.
  protocol_error,     ///< A frame was too long or not understood, or a hello was invalid.
  wrong_version,      ///< The peers speak different versions of the protocol.
  wrong_network,      ///< The peers belong to networks of different names.
  unexpected_peer,    ///< The peer is not the one that was pinned, or has this peer's own key.
  not_admitted,       ///< The peer has no ticket and is not on the allow list.
  ticket_expired,     ///< The ticket's time has passed.
  ticket_foreign,     ///< The ticket is for another network or guest, or its inviter is untrusted.
  ticket_altered,     ///< The ticket's signature does not match its contents.
  banned,             ///< The peer is banned.
  too_many_sessions,  ///< `sessions_max` or `handshakes_max` is reached.
};
inline constexpr std::size_t close_reason_count = 14;

std::string_view to_string(close_reason reason);
/// Whether dialing again is pointless until someone changes a key, a ticket or a setting.
bool is_permanent(close_reason reason);

/// How a link ended.
struct close_cause {
  close_reason reason = close_reason::disconnected;
  std::string detail{};    ///< A printable sentence for the user.
  bool by_remote = false;  ///< The other side decided, and `detail` is its text.
};

/// Both sides have admitted each other.
struct peer_joined {
  session_id session;
  messages::peer_id peer;
  messages::verification_key key;
  std::string role;                     ///< What this side grants the other.
  std::chrono::seconds clock_offset{};  ///< The other side's wall clock minus this side's.
};
/// A session that had joined is over.
struct peer_left {
  session_id session;
  messages::peer_id peer;
  close_cause cause;
};
/// A link ended before it joined.
struct peer_rejected {
  session_id session;
  std::optional<messages::peer_id> peer;  ///< None unless it proved who it is.
  close_cause cause;
};
/// This peer has banned another, for a bad signature or on `ban_peer`.
struct peer_banned {
  messages::peer_id peer;
  std::string reason;
};
struct message_received {
  session_id session;
  messages::peer_id peer;
  std::vector<std::byte> payload;
};
/// A publication on a subscribed topic, with a valid signature. A peer does not receive its own.
struct publication_received {
  std::string topic;
  messages::peer_id author;
  messages::shared_bytes payload;
};
/// `session` asks for an item that is not cached. Answer with `put_content` or `decline_content`.
struct content_wanted {
  messages::content_id id;
  session_id session;
};
/// The answer to `fetch_content`. The bytes match the id.
struct content_arrived {
  messages::content_id id;
  messages::shared_bytes bytes;
};

enum class content_error : std::uint8_t {
  not_found,  ///< No peer that was asked has it.
  too_large,  ///< It exceeds `content_item_max` or the fetch's `size_max`.
  corrupt,    ///< A peer sent bytes that do not match, and no other peer has it.
  stalled,    ///< Nothing arrived for `content_stall_timeout`.
  too_many,   ///< `content_fetches_max` is reached.
};
std::string_view to_string(content_error error);

/// The other answer to `fetch_content`, and the answer to a `put_content` that is too large.
struct content_failed {
  messages::content_id id;
  content_error error = content_error::not_found;
  std::string detail;
};
/// Something the user should hear: a command was invalid, or publications are being dropped.
struct peer_warning {
  std::string text;
};

using peer_event = std::variant<peer_joined, peer_left, peer_rejected, peer_banned,
                                message_received, publication_received, content_wanted,
                                content_arrived, content_failed, peer_warning>;

/// Totals since the start, and the present sizes.
struct peer_statistics {
  std::uint64_t sessions = 0;    ///< Joined now.
  std::uint64_t handshakes = 0;  ///< Under way now.
  std::uint64_t frames_sent = 0;
  std::uint64_t frames_received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t frames_dropped = 0;        ///< Malformed, forged or replayed.
  std::uint64_t messages_dropped = 0;      ///< Sent to a session that is not joined.
  std::uint64_t publications_dropped = 0;  ///< Out of time, or of a banned author.
  std::uint64_t cached_bytes = 0;
  std::uint64_t cached_items = 0;
};

}  // namespace starling::actors
