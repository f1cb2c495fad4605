#include "actors/network/peer/session/peer_admission.hpp"

#include <limits>

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

/// Peer 1 decides about peer 9, the guest of every ticket here.
struct admission_fixture {
  static messages::peer_invitation invitation(std::uint64_t inviter, std::uint64_t guest = 9,
                                              const std::string& network = "starling") {
    return issue_ticket(*options_of(inviter).identity, {network, "scout", start_time + 1h},
                        entropy_from_seed(guest))
        ->invitation;
  }
  [[nodiscard]] auto decide() const {
    return admit_peer(id_of(9), credentials, terms, {options, bans, time_at(now), has_room});
  }
  /// The role, or the reason for the rejection.
  [[nodiscard]] std::string outcome() const {
    const auto grant = decide();
    return grant ? grant->role : std::string(to_string(grant.error().reason));
  }

  peer_options options = options_of(1);
  messages::peer_credentials credentials;
  link_terms terms;
  banned_peers bans;
  messages::duration now{};
  bool has_room = true;
};

}  // namespace

TEST_CASE_FIXTURE(admission_fixture, "each ground for admission outranks the ones before it") {
  CHECK(outcome() == "not_admitted");
  terms.expected = id_of(9);
  CHECK(outcome() == "peer");
  options.invitation = invitation(9, 1);
  CHECK(outcome() == "inviter");
  credentials.invitations = {invitation(1)};
  CHECK(outcome() == "scout");
  options.allowed[id_of(9)] = "friend";
  CHECK(outcome() == "friend");
  terms.role = "worker";
  CHECK(outcome() == "worker");
  has_room = false;
  CHECK(outcome() == "too_many_sessions");
  terms.expected = id_of(8);
  CHECK(outcome() == "unexpected_peer");
  bans[id_of(9)] = "lied";
  CHECK(outcome() == "banned");
  CHECK(decide().error().detail.ends_with("is banned: lied"));
}

TEST_CASE_FIXTURE(admission_fixture, "a ticket holder names its issuer and who came instead") {
  const auto hex = [](std::uint64_t peer) { return messages::to_hex(id_of(peer).bytes()); };
  CHECK(decide().error().detail ==
        "peer " + hex(9) + " has no ticket and is not on the allow list");
  options.invitation = invitation(2, 1);
  CHECK(outcome() == "not_admitted");
  CHECK(decide().error().detail == "the ticket of peer " + hex(1) + " was issued by " + hex(2) +
                                       ", but the other side is " + hex(9));
}

TEST_CASE_FIXTURE(admission_fixture, "a ticket counts only if its inviter is trusted") {
  credentials.invitations = {invitation(2)};
  CHECK(outcome() == "ticket_foreign");
  options.inviters = {id_of(2)};
  CHECK(outcome() == "scout");
  options.inviters.clear();
  options.invitation = invitation(2, 1);
  CHECK(outcome() == "scout");
  bans[id_of(2)] = "";
  CHECK(outcome() == "ticket_foreign");
}

TEST_CASE_FIXTURE(admission_fixture, "a ticket of another guest or network is foreign") {
  credentials.invitations = {invitation(1, 8)};
  CHECK(decide().error().detail == "the ticket is for another key");
  credentials.invitations = {invitation(1, 9, "north")};
  CHECK(outcome() == "ticket_foreign");
}

TEST_CASE_FIXTURE(admission_fixture, "a ticket with a changed role, expiry or guest is altered") {
  credentials.invitations = {invitation(1)};
  auto& shown = credentials.invitations.front();
  SUBCASE("role") {
    shown.role = "admin";
  }
  SUBCASE("expiry") {
    ++shown.expires_seconds;
  }
  SUBCASE("guest") {
    shown = invitation(1, 8);
    shown.guest = id_of(9);
  }
  CHECK(outcome() == "ticket_altered");
}

TEST_CASE_FIXTURE(admission_fixture, "an expired ticket's rejection names clocks that differ") {
  credentials.invitations = {invitation(1)};
  now = 1h - 1s;
  CHECK(outcome() == "scout");
  now = 1h;
  credentials.clock_seconds = time_at(now).wall_seconds();
  CHECK(outcome() == "ticket_expired");
  CHECK(decide().error().detail == "the ticket expired at 2030-01-01 01:00:00 UTC");
  credentials.clock_seconds = std::numeric_limits<std::int64_t>::min();
  CHECK(decide().error().detail ==
        "the ticket expired at 2030-01-01 01:00:00 UTC; the clocks differ: the peer that checked "
        "the ticket has 2030-01-01 01:00:00 UTC, and its holder has 1970-01-01 00:00:00 UTC");
}
