#include "actors/network/host/guests/invitation.hpp"

#include <doctest/doctest.h>

#include "messages/security/registration.hpp"
#include "tests/actors/network/host/identities.hpp"

using namespace starling;
using actors::invitation;
using actors::invited;

namespace {

constexpr std::int64_t noon = 1'800'000'000;

invited ant() {
  return {"swallows", "guest", identities::who(5)->registration.id};
}

}  // namespace

TEST_CASE("an invitation holds for one guest, one seat of one swarm, and for a while") {
  const auto shown = actors::invite(identities::who(1)->keys, ant(), noon);
  CHECK(actors::holds(shown, ant(), noon - 1));
  CHECK_FALSE(actors::holds(shown, ant(), noon));
  auto other = ant();
  other.seat = "guest2";
  CHECK_FALSE(actors::holds(shown, other, noon - 1));
  other = ant();
  other.swarm = "swifts";
  CHECK_FALSE(actors::holds(shown, other, noon - 1));
  other = ant();
  other.guest = identities::who(6)->registration.id;
  CHECK_FALSE(actors::holds(shown, other, noon - 1));
  auto longer = shown;
  longer.until += 1000;
  CHECK_FALSE(actors::holds(longer, ant(), noon - 1));
}

TEST_CASE("a guest shows it in its registration, beside its ciphers") {
  const auto shown = actors::invite(identities::who(1)->keys, ant(), noon);
  messages::registration_terms terms;
  terms.roles = messages::role::contributor;
  terms.capabilities = actors::capabilities_of(shown);
  terms.capabilities.emplace_back("xchacha20-poly1305");
  terms.capabilities.emplace_back("aes-256-gcm");
  terms.joined = identities::noon;
  terms.swarm = "swallows";
  const auto said = messages::make_registration(identities::who(5)->keys, std::move(terms));
  CHECK_FALSE(check(said, "swallows"));
  CHECK(encode(said).size() <= messages::registration_max);
  CHECK(actors::invitation_in(said.capabilities) == shown);
}

TEST_CASE("parts of an invitation, or other capabilities, are none") {
  auto all = actors::capabilities_of(actors::invite(identities::who(1)->keys, ant(), noon));
  all.pop_back();
  CHECK_FALSE(actors::invitation_in(all));
  CHECK_FALSE(actors::invitation_in({}));
  const std::vector<std::string> others = {"aes-256-gcm", "guest.", "guest.x", "zstd"};
  CHECK_FALSE(actors::invitation_in(others));
}
