#include "actors/network/peer/interface/peer_ticket.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

peer_ticket sample_ticket() {
  return issue_ticket(*options_of(1).identity, {.role = "worker", .expires = start_time + 1h},
                      entropy_from_seed(9))
      .value();
}

std::string parse_error(std::string_view text) {
  const auto parsed = parse_peer_ticket(text);
  return parsed ? "accepted" : parsed.error();
}

}  // namespace

TEST_CASE("a peer ticket's text is stable, and is read back however an editor saved it") {
  const auto ticket = sample_ticket();
  const auto text = to_text(ticket);
  CHECK(messages::to_hex(content_id_of(messages::bytes_of(text)).bytes()) ==
        "95ed32540c4ff5d791236186b076e866c038ab9b972c2b233d3154243d23bcef");
  for (const auto& saved :
       {text, text + "\n", "\xef\xbb\xbf" + text + "\r\n", "\n \t" + text + " "}) {
    const auto parsed = parse_peer_ticket(saved);
    REQUIRE(parsed);
    CHECK(parsed->secret == ticket.secret);
    CHECK(parsed->invitation == ticket.invitation);
  }
  CHECK(identity_from(ticket.secret)->id() == ticket.invitation.guest);
}

TEST_CASE("a peer ticket with any digit changed, or cut anywhere, is rejected") {
  const auto text = to_text(sample_ticket());
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto changed = text;
    changed[at] = changed[at] == '0' ? '1' : '0';
    CHECK_FALSE(parse_peer_ticket(changed));
    CHECK_FALSE(parse_peer_ticket(text.substr(0, at)));
  }
}

TEST_CASE("what is wrong with a peer ticket's text is named") {
  auto ticket = sample_ticket();
  const auto text = to_text(ticket);
  CHECK(parse_error("hello") ==
        "this is not a ticket: it does not begin with \"starling-ticket-1:\"");
  CHECK(parse_error(text.substr(0, 200)).starts_with("the ticket is incomplete"));
  CHECK(parse_error("\xff\xfes") == "the ticket was saved as UTF-16; save it as UTF-8");
  CHECK(parse_error(std::string(5000, 'a')).ends_with("longer than 4096 bytes"));
  ticket.invitation.role = "admin";
  CHECK(parse_error(to_text(ticket)).starts_with("the ticket was altered"));
}

TEST_CASE("a peer ticket needs a printable role of at most 64 bytes") {
  const auto issue = [](std::string role) {
    return issue_ticket(*options_of(1).identity, {.role = std::move(role), .expires = start_time},
                        entropy_from_seed(9));
  };
  CHECK(
      issue("Pr\xc3\xbc"
            "fer"));
  CHECK(issue(std::string(64, 'r')));
  CHECK_FALSE(issue(std::string(65, 'r')));
  CHECK_FALSE(issue(""));
  CHECK_FALSE(issue("two\nlines"));
}
