#include "actors/network/peer/interface/peer_options.hpp"

#include <algorithm>

namespace starling::actors {

void use_ticket(peer_options& options, const peer_ticket& ticket) {
  options.identity = identity_from(ticket.secret);
  options.network = ticket.invitation.network;
  options.invitation = ticket.invitation;
}

std::string check_options(const peer_options& options) {
  const auto is_timeout = [](messages::duration time) {
    return time >= peer_timeout_min && time <= peer_timeout_max;
  };
  const auto has_valid_role = [](const auto& entry) { return is_peer_name(entry.second); };
  const std::string name_rule =
      " must be 1 to " + std::to_string(peer_name_max) + " bytes of printable text";
  const std::string timeout_rule = " must be between 100 ms and 24 hours";

  if (!options.identity) return "a peer needs an identity";
  if (options.entropy == peer_entropy{}) return "a peer needs 32 random bytes of entropy";
  if (!is_peer_name(options.network)) return "network" + name_rule;
  if (!std::ranges::all_of(options.allowed, has_valid_role)) return "a role" + name_rule;
  if (options.sessions_max == 0) return "sessions_max must be at least 1";
  if (options.handshakes_max == 0) return "handshakes_max must be at least 1";
  if (!is_timeout(options.handshake_timeout)) return "handshake_timeout" + timeout_rule;
  if (!is_timeout(options.silence_max)) return "silence_max" + timeout_rule;
  if (!is_timeout(options.content_stall_timeout)) return "content_stall_timeout" + timeout_rule;
  if (options.content_item_max.value > content_item_ceiling) {
    return "content_item_max must be at most " + std::to_string(content_item_ceiling) + " bytes";
  }
  return {};
}

}  // namespace starling::actors
