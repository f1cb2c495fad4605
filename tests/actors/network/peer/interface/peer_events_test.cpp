#include "actors/network/peer/interface/peer_events.hpp"

#include <string>

#include <doctest/doctest.h>

using namespace starling::actors;

TEST_CASE("close reasons keep their numbers, and only those that a user must fix are permanent") {
  std::string all;
  for (std::size_t number = 0; number < close_reason_count; ++number) {
    const auto reason = static_cast<close_reason>(number);
    all += std::string(to_string(reason)) + (is_permanent(reason) ? "! " : " ");
  }
  CHECK(all ==
        "disconnected link_closed silent handshake_timeout protocol_error wrong_version! "
        "wrong_network! unexpected_peer! not_admitted! ticket_expired! ticket_foreign! "
        "ticket_altered! banned! too_many_sessions ");
  CHECK(std::string(to_string(content_error::too_many)) == "too_many");
}
