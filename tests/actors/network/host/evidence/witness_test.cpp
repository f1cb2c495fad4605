#include "actors/network/host/evidence/witness.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/host/evidence/signed_letters.hpp"

namespace {

using namespace starling;
using actors::witness;
using bulk_letters::large;
using signed_letters::two_hosts;
using signed_letters::update_of;

}  // namespace

TEST_CASE("an update is shown once, and what was not refused is forgotten") {
  two_hosts hosts;
  witness seen;
  for (std::uint64_t round = 1; round <= 3; ++round) {
    hosts.carry(update_of(2, round, large(3)), seen);
  }
  CHECK_FALSE(seen.refuse({2}, {5}, {1}));
  CHECK_FALSE(seen.refuse({3}, {5}, {2}));
  CHECK(seen.refuse({2}, {5}, {2}));
  hosts.carry(update_of(2, 2, large(3)), seen);  // the same, to another node here
  CHECK_FALSE(seen.refuse({2}, {5}, {2}));
  CHECK(seen.refuse({2}, {5}, {3}));
}

TEST_CASE("of one member no more than a few are kept") {
  two_hosts hosts;
  witness seen;
  std::size_t shown = 0;
  for (std::uint64_t round = 1; round <= 20; ++round) {
    hosts.carry(update_of(2, round, large(3)), seen);
    shown += seen.refuse({2}, {5}, {round}) ? 1 : 0;
  }
  CHECK(shown == witness::shown_max);
}

TEST_CASE("who tells each something else is shown what was told to whom") {
  two_hosts hosts;
  witness seen;
  for (const std::uint32_t to : {5U, 6U}) {
    auto said = update_of(2, 7, large(3, static_cast<float>(to)));
    said.to = {to};
    hosts.carry(said, seen);
  }
  for (const std::uint32_t to : {6U, 5U}) {
    const auto shown = actors::examine(seen.refuse({2}, {to}, {7}).value());
    REQUIRE(shown);
    CHECK(shown->to == messages::node_id{to});
    CHECK(shown->what.parameters.values()[0] == static_cast<float>(to));
  }
}
