#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/network/peer/interface/peer_options.hpp"

namespace starling::actors {

struct peer_host_options {
  /// A file from `starling keygen`. Without it and without a ticket, the key is new.
  std::filesystem::path key_file{};
  /// What `peer_host::invite` has returned. It holds the key and the network.
  std::string ticket{};
  /// Peers of different networks reject each other. Empty: the ticket's, or "starling".
  std::string network{};
  std::filesystem::path ban_file{};  ///< Without it, bans end with the host.
  /// Whose tickets are accepted, besides this host's own and those of its own inviter.
  std::set<messages::peer_id> inviters{};
  std::map<messages::peer_id, std::string> allowed{};  ///< Peers that need no ticket, with roles.

  messages::duration silence_max = peer_options{}.silence_max;
  messages::byte_count content_item_max = peer_options{}.content_item_max;
  messages::byte_count content_cache_max = peer_options{}.content_cache_max;
  messages::byte_count unread_events_max{std::size_t{64} << 20U};

  /// A thread that waits in the host calls this ten times a second, and may throw to stop waiting.
  std::function<void()> while_waiting{};
};

/// PEM files; with both, the URL is https.
struct peer_listen_options {
  std::filesystem::path certificate{};
  std::filesystem::path tls_key{};
};

struct peer_connect_options {
  /// Admits this peer, and no other. Without it, the other side must be this host's inviter, show a
  /// ticket, or be in `allowed`.
  std::optional<messages::peer_id> expected{};
  std::filesystem::path authority{};  ///< A PEM file for https; empty for the system's.
  std::optional<messages::duration> timeout = std::chrono::seconds(30);
};

}  // namespace starling::actors
