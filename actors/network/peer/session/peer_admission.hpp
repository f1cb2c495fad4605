#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/network/host/bans/ban_text.hpp"
#include "actors/network/peer/interface/peer_effects.hpp"
#include "actors/network/peer/interface/peer_options.hpp"

namespace starling::actors {

/// The state of a peer that its sessions read, at one instant.
struct session_context {
  const peer_options& options;
  const banned_peers& bans;
  peer_time now;
  bool has_room = true;  ///< Fewer than `sessions_max` sessions are admitted.
};

struct admission_grant {
  std::string role;
  std::optional<std::int64_t> expires_seconds{};  ///< Since 1970; only a ticket expires.
};

/// Decides about a peer that has proved its identity. Bans and the pinned id come first; then the
/// first of these grants the role: the link's terms, the allow list, a ticket, being this peer's
/// inviter, being the pinned peer.
messages::result<admission_grant, close_cause> admit_peer(
    const messages::peer_id& peer, const messages::peer_credentials& credentials,
    const link_terms& terms, const session_context& context);

/// Says when a ticket expired, and what both clocks show if they differ. Seconds since 1970.
std::string ticket_expiry_text(std::int64_t expires, std::int64_t own_clock,
                               std::int64_t guest_clock);
/// The cause that a banned peer is given.
close_cause ban_cause(const messages::peer_id& peer, const std::string& reason);

/// Seconds since 1970, brought into the years 1970 to 9999 so that differences cannot overflow.
std::int64_t clamp_to_calendar(std::int64_t seconds);
/// As in "2030-01-01 00:00:00 UTC".
std::string utc_time_text(std::int64_t seconds);

}  // namespace starling::actors
