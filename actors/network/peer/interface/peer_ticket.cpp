#include "actors/network/peer/interface/peer_ticket.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include "actors/network/peer/interface/peer_limits.hpp"
#include "messages/codec/decode.hpp"
#include "messages/security/hkdf.hpp"
#include "messages/security/signed_statement.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view invitation_tag = "starling/peer invitation/1";
constexpr std::string_view ticket_prefix = "starling-ticket-1:";

messages::failure<std::string> ticket_failure(std::string_view text) {
  return {std::string(text)};
}

std::string_view trimmed_ticket(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  constexpr std::string_view space = " \t\r\n";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  text.remove_prefix(std::min(text.find_first_not_of(space), text.size()));
  return text.substr(0, text.find_last_not_of(space) + 1);
}

}  // namespace

peer_entropy entropy_from_seed(std::uint64_t seed) {
  const auto material = messages::hkdf_extract(messages::bytes_of("starling/peer seed/1"),
                                               messages::bytes_of(std::to_string(seed)));
  peer_entropy out{};
  std::ranges::copy(material.bytes(), out.begin());
  return out;
}

std::shared_ptr<const messages::identity> identity_from(const peer_entropy& secret) {
  const auto root = messages::hkdf_extract(messages::bytes_of("starling/peer identity/1"), secret);
  const auto signing = messages::hkdf_expand(root, messages::bytes_of("signing"));
  const auto agreement = messages::hkdf_expand(root, messages::bytes_of("agreement"));
  return std::make_shared<const messages::identity>(messages::signing_seed(signing.bytes()),
                                                    messages::agreement_seed(agreement.bytes()));
}

bool is_peer_name(std::string_view name) {
  return !name.empty() && name.size() <= peer_name_max && messages::printable(name) == name;
}

messages::result<peer_ticket, std::string> issue_ticket(const messages::identity& inviter,
                                                        const ticket_terms& terms,
                                                        const peer_entropy& secret) {
  if (!is_peer_name(terms.network) || !is_peer_name(terms.role)) {
    return ticket_failure("a ticket's network and role must each be 1 to " +
                          std::to_string(peer_name_max) + " bytes of printable text");
  }
  return peer_ticket{secret, issue_invitation(inviter, terms, identity_from(secret)->id())};
}

messages::peer_invitation issue_invitation(const messages::identity& inviter,
                                           const ticket_terms& terms,
                                           const messages::peer_id& guest) {
  messages::peer_invitation invitation{.network = terms.network,
                                       .guest = guest,
                                       .role = terms.role,
                                       .expires_seconds = terms.expires.time_since_epoch().count(),
                                       .inviter = inviter.signing().public_key(),
                                       .signature = {}};
  messages::sign(invitation_tag, invitation, inviter);
  return invitation;
}

bool has_valid_signature(const messages::peer_invitation& invitation) {
  return messages::is_signed(invitation_tag, invitation, invitation.inviter);
}

std::string to_text(const peer_ticket& ticket) {
  return std::string(ticket_prefix) + messages::to_hex(ticket.secret) +
         messages::to_hex(messages::encode(ticket.invitation).value());
}

messages::result<peer_ticket, std::string> parse_ticket_or_renewal(std::string_view text) {
  if (text.size() > peer_ticket_text_max) {
    return ticket_failure("this is not a ticket: it is longer than " +
                          std::to_string(peer_ticket_text_max) + " bytes");
  }
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    return ticket_failure("the ticket was saved as UTF-16; save it as UTF-8");
  }
  text = trimmed_ticket(text);
  if (!text.starts_with(ticket_prefix)) {
    return ticket_failure("this is not a ticket: it does not begin with \"" +
                          std::string(ticket_prefix) + '"');
  }
  text.remove_prefix(ticket_prefix.size());
  constexpr std::string_view damaged =
      "the ticket is incomplete or damaged; copy the whole line, and nothing else";
  peer_ticket ticket;
  std::vector<std::byte> bytes(text.size() / 2);
  if (bytes.size() < ticket.secret.size() || !messages::from_hex(text, bytes)) {
    return ticket_failure(damaged);
  }
  std::copy_n(bytes.begin(), ticket.secret.size(), ticket.secret.begin());
  auto invitation =
      messages::decode<messages::peer_invitation>(std::span(bytes).subspan(ticket.secret.size()));
  if (!invitation || !is_peer_name(invitation->network) || !is_peer_name(invitation->role)) {
    return ticket_failure(damaged);
  }
  ticket.invitation = std::move(*invitation);
  if (!has_valid_signature(ticket.invitation) ||
      (!ticket.is_renewal() && identity_from(ticket.secret)->id() != ticket.invitation.guest)) {
    return ticket_failure("the ticket was altered: its signature does not match its contents");
  }
  return ticket;
}

messages::result<peer_ticket, std::string> parse_peer_ticket(std::string_view text) {
  auto ticket = parse_ticket_or_renewal(text);
  if (!ticket || !ticket->is_renewal()) return ticket;
  return ticket_failure(
      "the ticket holds no key: it renews an agent, and works only with that agent's folder");
}

}  // namespace starling::actors
