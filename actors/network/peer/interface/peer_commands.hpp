#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "actors/network/host/bans/ban_text.hpp"
#include "actors/network/peer/interface/peer_events.hpp"

// What an application asks of its peer.

namespace starling::actors {

/// Sends at most `peer_message_max` bytes, sealed and not signed. They arrive at most once.
struct send_message {
  session_id session;
  std::vector<std::byte> payload;
};
/// Signs a payload and sends it to all peers that can be reached.
struct publish_message {
  std::string topic;
  messages::shared_bytes payload;
};
struct subscribe_topic {
  std::string topic;
};
struct unsubscribe_topic {
  std::string topic;
};
/// Caches an item for other peers to fetch. `id` must be `content_id_of(bytes)`; it is not computed
/// again here. Pins are counted, and a pinned item is not evicted.
struct put_content {
  messages::content_id id;
  messages::shared_bytes bytes;
  bool pin = false;
};
/// Takes back one pin.
struct unpin_content {
  messages::content_id id;
};
/// Answers `content_wanted`: the application does not have the item either.
struct decline_content {
  messages::content_id id;
};
/// Asks for an item, from the cache or else from other peers. Fetches of one id that overlap are
/// merged, and end in one `content_arrived` or `content_failed`; the first one's limit holds.
struct fetch_content {
  messages::content_id id;
  /// Ask only this session, and its peer's next one if it closes. None: ask all, one at a time.
  std::optional<session_id> from{};
  std::optional<messages::byte_count> size_max{};  ///< A limit below `content_item_max`.
};
/// Ends a fetch without an event.
struct cancel_fetch {
  messages::content_id id;
};
/// Closes all sessions of a peer and rejects it from now on.
struct ban_peer {
  messages::peer_id peer;
  std::string reason;
};
/// Replaces all bans, as after reading the ban file, and closes the sessions of those banned.
struct replace_bans {
  banned_peers bans;
};
/// Ends a session, and sends the other side the reason.
struct disconnect_session {
  session_id session;
  std::string detail{};
  close_reason reason = close_reason::disconnected;
};

using peer_command = std::variant<send_message, publish_message, subscribe_topic, unsubscribe_topic,
                                  put_content, unpin_content, decline_content, fetch_content,
                                  cancel_fetch, ban_peer, replace_bans, disconnect_session>;

/// The SHA-256 of `bytes`.
messages::content_id content_id_of(std::span<const std::byte> bytes);

}  // namespace starling::actors
