#include "actors/network/peer/interface/peer_events.hpp"

#include <array>

namespace starling::actors {

std::string_view to_string(close_reason reason) {
  constexpr std::array<std::string_view, close_reason_count> names = {
      "disconnected",   "link_closed",    "silent",          "handshake_timeout", "protocol_error",
      "wrong_version",  "wrong_network",  "unexpected_peer", "not_admitted",      "ticket_expired",
      "ticket_foreign", "ticket_altered", "banned",          "too_many_sessions"};
  return names.at(static_cast<std::size_t>(reason));
}

bool is_permanent(close_reason reason) {
  switch (reason) {
    case close_reason::wrong_version:
    case close_reason::wrong_network:
    case close_reason::unexpected_peer:
    case close_reason::not_admitted:
    case close_reason::ticket_expired:
    case close_reason::ticket_foreign:
    case close_reason::ticket_altered:
    case close_reason::banned:
      return true;
    default:
      return false;
  }
}

std::string_view to_string(content_error error) {
  constexpr std::array<std::string_view, 5> names = {"not_found", "too_large", "corrupt", "stalled",
                                                     "too_many"};
  return names.at(static_cast<std::size_t>(error));
}

}  // namespace starling::actors
