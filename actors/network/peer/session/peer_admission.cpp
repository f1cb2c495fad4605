#include "actors/network/peer/session/peer_admission.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "messages/text/utc_time.hpp"

namespace starling::actors {

namespace {

using admission_result = messages::result<admission_grant, close_cause>;

/// A smaller difference between two clocks is not worth a mention.
constexpr std::int64_t notable_clock_difference_seconds = 60;

messages::failure<close_cause> admission_failure(close_reason reason, std::string detail) {
  return {close_cause{reason, std::move(detail)}};
}

bool is_own_inviter(const messages::peer_id& peer, const peer_options& options) {
  return options.invitation && messages::peer_id_of(options.invitation->inviter) == peer;
}

admission_result admit_by_ticket(const messages::peer_id& peer,
                                 const messages::peer_credentials& credentials,
                                 const session_context& context) {
  const auto& invitation = credentials.invitations.front();
  const auto& options = context.options;
  if (!has_valid_signature(invitation) || !is_peer_name(invitation.role)) {
    return admission_failure(close_reason::ticket_altered,
                             "the ticket was altered: its signature does not match its contents");
  }
  const auto inviter = messages::peer_id_of(invitation.inviter);
  if (inviter != options.identity->id() && !options.inviters.contains(inviter) &&
      !is_own_inviter(inviter, options)) {
    return admission_failure(close_reason::ticket_foreign,
                             "the ticket was issued by " + messages::to_hex(inviter.bytes()) +
                                 ", whose tickets are not accepted here");
  }
  if (context.bans.contains(inviter)) {
    return admission_failure(close_reason::ticket_foreign, "the ticket's inviter is banned");
  }
  if (invitation.network != options.network) {
    return admission_failure(close_reason::ticket_foreign,
                             "the ticket is not for the network \"" + options.network + '"');
  }
  if (invitation.guest != peer) {
    return admission_failure(close_reason::ticket_foreign, "the ticket is for another key");
  }
  const auto now = context.now.wall_seconds();
  if (invitation.expires_seconds <= now) {
    return admission_failure(
        close_reason::ticket_expired,
        ticket_expiry_text(invitation.expires_seconds, now, credentials.clock_seconds));
  }
  return admission_grant{invitation.role, clamp_to_calendar(invitation.expires_seconds)};
}

/// Both sides of the link read this text, so it names them by their ids.
std::string unknown_peer_text(const messages::peer_id& peer, const peer_options& options) {
  const auto other = messages::to_hex(peer.bytes());
  if (!options.invitation) return "peer " + other + " has no ticket and is not on the allow list";
  const auto inviter = messages::peer_id_of(options.invitation->inviter);
  return "the ticket of peer " + messages::to_hex(options.identity->id().bytes()) +
         " was issued by " + messages::to_hex(inviter.bytes()) + ", but the other side is " + other;
}

admission_result grant_role(const messages::peer_id& peer,
                            const messages::peer_credentials& credentials, const link_terms& terms,
                            const session_context& context) {
  if (terms.role) return admission_grant{*terms.role};
  const auto& allowed = context.options.allowed;
  if (const auto entry = allowed.find(peer); entry != allowed.end()) {
    return admission_grant{entry->second};
  }
  admission_result by_ticket =
      admission_failure(close_reason::not_admitted, unknown_peer_text(peer, context.options));
  if (!credentials.invitations.empty()) by_ticket = admit_by_ticket(peer, credentials, context);
  if (by_ticket) return by_ticket;
  if (is_own_inviter(peer, context.options)) return admission_grant{"inviter"};
  if (terms.expected) return admission_grant{"peer"};
  return by_ticket;
}

}  // namespace

admission_result admit_peer(const messages::peer_id& peer,
                            const messages::peer_credentials& credentials, const link_terms& terms,
                            const session_context& context) {
  if (const auto ban = context.bans.find(peer); ban != context.bans.end()) {
    return messages::failure{ban_cause(peer, ban->second)};
  }
  if (terms.expected && *terms.expected != peer) {
    return admission_failure(close_reason::unexpected_peer,
                             "peer " + messages::to_hex(terms.expected->bytes()) +
                                 " was expected, but " + messages::to_hex(peer.bytes()) +
                                 " answered");
  }
  auto grant = grant_role(peer, credentials, terms, context);
  if (grant && !context.has_room) {
    return admission_failure(
        close_reason::too_many_sessions,
        "the limit of " + std::to_string(context.options.sessions_max) + " sessions is reached");
  }
  return grant;
}

std::string ticket_expiry_text(std::int64_t expires, std::int64_t own_clock,
                               std::int64_t guest_clock) {
  std::string text = "the ticket expired at " + utc_time_text(expires);
  if (std::abs(clamp_to_calendar(guest_clock) - own_clock) >= notable_clock_difference_seconds) {
    text += "; the clocks differ: the peer that checked the ticket has " +
            utc_time_text(own_clock) + ", and its holder has " + utc_time_text(guest_clock);
  }
  return text;
}

close_cause ban_cause(const messages::peer_id& peer, const std::string& reason) {
  return {close_reason::banned, "peer " + messages::to_hex(peer.bytes()) + " is banned" +
                                    (reason.empty() ? "" : ": " + reason)};
}

std::int64_t clamp_to_calendar(std::int64_t seconds) {
  constexpr std::int64_t end_of_year_9999 = 253'402'300'799;
  return std::clamp<std::int64_t>(seconds, 0, end_of_year_9999);
}

std::string utc_time_text(std::int64_t seconds) {
  return messages::format_utc_time(std::chrono::sys_seconds(std::chrono::seconds(seconds)));
}

}  // namespace starling::actors
