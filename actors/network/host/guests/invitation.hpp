#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/security/keys.hpp"

namespace starling::actors {

/// What a seat is taken by: a permission for one peer, until a time.
struct invitation {
  messages::verification_key by;  ///< Of the member that invites.
  std::int64_t until = 0;         ///< Seconds since 1970.
  messages::signature signature;  ///< Over these, the swarm, the seat and the guest.

  bool operator==(const invitation&) const = default;
};

/// Whom an invitation is for.
struct invited {
  std::string swarm;
  std::string seat;
  messages::peer_id guest;
};

invitation invite(const messages::identity& by, const invited& whom, std::int64_t until);

/// Whether it was signed for this guest and has not expired; not whether `by` may invite.
[[nodiscard]] bool holds(const invitation& shown, const invited& whom, std::int64_t now);

/// As a guest shows it: capabilities of its registration, "guest.0.…" and so on.
std::vector<std::string> capabilities_of(const invitation& shown);
/// None where they are not all there, or are something else.
std::optional<invitation> invitation_in(std::span<const std::string> capabilities);

}  // namespace starling::actors
