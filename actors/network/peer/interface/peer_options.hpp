#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/network/peer/interface/peer_limits.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/types/strong.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

struct peer_options {
  std::shared_ptr<const messages::identity> identity{};
  /// The source of each link's keys. It must be new at every start.
  peer_entropy entropy{};
  std::string network = "starling";  ///< Peers of different networks reject each other.

  /// Shown to other peers; see `use_ticket`.
  std::optional<messages::peer_invitation> invitation{};
  /// Whose tickets are accepted, besides this peer's own and those of its own inviter.
  std::set<messages::peer_id> inviters{};
  /// Peers that need no ticket, and their roles.
  std::map<messages::peer_id, std::string> allowed{};

  std::size_t sessions_max = 10'000;
  std::size_t handshakes_max = 2048;  ///< Links that have not joined yet.
  messages::duration handshake_timeout = std::chrono::seconds(20);
  /// A link that is silent this long is closed. The other side sends six heartbeats in this time.
  messages::duration silence_max = std::chrono::seconds(30);

  bool forwards_publications = true;

  /// Whether the application answers `content_wanted`. If not, a cache miss is final.
  bool supplies_content = false;
  messages::byte_count content_item_max{std::size_t{256} << 20U};
  messages::byte_count content_cache_max{std::size_t{256} << 20U};  ///< Pins may exceed it.
  /// How long a fetch waits without progress, or for a peer to reconnect.
  messages::duration content_stall_timeout = std::chrono::seconds(60);
};

/// What whoever attaches a link knows about its other end.
struct link_terms {
  /// Admits whoever completes the handshake, with this role: after a bearer token was checked, or
  /// for a dialer that trusts the address. None: the other side needs a ticket or an allow list
  /// entry, or is this peer's inviter (role "inviter") or `expected` (role "peer").
  std::optional<std::string> role{};
  std::optional<messages::peer_id> expected{};  ///< Any other peer is rejected.
};

/// Takes the identity, the network and the invitation from a ticket.
void use_ticket(peer_options& options, const peer_ticket& ticket);

/// What is wrong with the options, as a sentence; empty if they are valid.
std::string check_options(const peer_options& options);

}  // namespace starling::actors
