#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "messages/protocols/peer_messages.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// 32 secret random bytes: from the operating system, or from `entropy_from_seed` in a simulation.
using peer_entropy = std::array<std::byte, 32>;

/// Predictable bytes, for simulations and tests only.
peer_entropy entropy_from_seed(std::uint64_t seed);
/// The keys that these bytes stand for.
std::shared_ptr<const messages::identity> identity_from(const peer_entropy& secret);

/// Lets its holder join a network. It contains the guest's secret, so treat it like a password.
struct peer_ticket {
  peer_entropy secret{};  ///< The guest's keys are `identity_from(secret)`.
  messages::peer_invitation invitation;

  /// A renewal has zeros for a secret: its guest has the key already.
  [[nodiscard]] bool is_renewal() const { return secret == peer_entropy{}; }
};

struct ticket_terms {
  std::string network = "starling";
  std::string role;
  std::chrono::sys_seconds expires;
};

inline constexpr std::size_t peer_ticket_text_max = 4096;  ///< Bytes.

/// Errors: a sentence if the network or the role is not a valid name.
messages::result<peer_ticket, std::string> issue_ticket(const messages::identity& inviter,
                                                        const ticket_terms& terms,
                                                        const peer_entropy& secret);
/// The public part of a ticket, for a guest that has its own key.
messages::peer_invitation issue_invitation(const messages::identity& inviter,
                                           const ticket_terms& terms,
                                           const messages::peer_id& guest);

/// Whether the key that the invitation names has signed it.
[[nodiscard]] bool has_valid_signature(const messages::peer_invitation& invitation);

/// One line without a line break: "starling-ticket-1:" and hexadecimal digits.
std::string to_text(const peer_ticket& ticket);
/// Ignores white space around the line and a byte order mark. Checks neither expiry nor trust.
///
/// Errors: a sentence if the text is not a ticket, or was cut or altered.
messages::result<peer_ticket, std::string> parse_peer_ticket(std::string_view text);
/// The same, but accepts a renewal too.
messages::result<peer_ticket, std::string> parse_ticket_or_renewal(std::string_view text);

/// Whether a network, role or topic may have this name: 1 to `peer_name_max` bytes, none of them a
/// control character.
[[nodiscard]] bool is_peer_name(std::string_view name);

}  // namespace starling::actors
