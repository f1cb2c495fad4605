#include "actors/network/host/evidence/signed_update.hpp"

#include <doctest/doctest.h>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "tests/actors/network/host/evidence/signed_letters.hpp"

namespace {

using namespace starling;
using actors::examine;
using actors::signed_update;
using actors::witness;
using bulk_letters::large;
using identities::noon;
using signed_letters::two_hosts;
using signed_letters::update_of;

}  // namespace

TEST_CASE("a refused update shows who has signed which numbers, small and large") {
  for (const std::size_t size : {3U, 100'000U}) {
    CAPTURE(size);
    two_hosts hosts;
    witness seen;
    hosts.carry(update_of(2, 7, large(size)), seen);
    const auto shown = seen.refuse({2}, {5}, {7});
    REQUIRE(shown);
    const auto read = messages::decode<signed_update>(messages::encode(*shown).value());
    REQUIRE(read);
    const auto said = examine(*read);
    REQUIRE(said);
    CHECK(said->by == hosts.a());
    CHECK(said->swarm == "swallows");
    CHECK(said->at == noon);
    CHECK(said->from == messages::node_id{2});
    CHECK(said->what.round == messages::round_number{7});
    CHECK(said->what.samples.value == 30);
    CHECK(said->what.parameters == large(size));
  }
}

TEST_CASE("whatever is changed in evidence, it proves nothing any more") {
  two_hosts hosts;
  witness seen;
  hosts.carry(update_of(2, 7, large(20'000)), seen);
  const auto shown = seen.refuse({2}, {5}, {7}).value();
  REQUIRE(examine(shown));
  const auto changed = [&shown](auto member) {
    auto other = shown;
    auto& bytes = member(other);
    bytes[bytes.size() / 2] ^= std::remove_reference_t<decltype(bytes[0])>{1};
    return !examine(other);
  };
  CHECK(changed([](auto& e) -> auto& { return e.key.value; }));
  CHECK(changed([](auto& e) -> auto& { return e.header; }));
  CHECK(changed([](auto& e) -> auto& { return e.signature.value; }));
  CHECK(changed([](auto& e) -> auto& { return e.payload; }));
  CHECK(changed([](auto& e) -> auto& { return e.format; }));
  auto other = shown;
  other.numbers.mutate()[19'999] = 0;
  CHECK(examine(other).error() == "the numbers are not those that were signed");
}

TEST_CASE("a signature under something else than an update is no evidence of one") {
  two_hosts hosts;
  const messages::letter order{{2}, {5}, messages::start_round{{7}, large(3)}};
  CHECK(hosts.proof_of(order).payload.empty());
}

TEST_CASE("of a compressed update the hash is kept, not the numbers") {
  two_hosts hosts;
  witness seen;
  hosts.carry(update_of(2, 7, large(20'000)), seen, actors::parse_packing("fp16").value());
  const auto said = examine(seen.refuse({2}, {5}, {7}).value());
  REQUIRE(said);
  CHECK(said->by == hosts.a());
  CHECK(said->what.parameters.empty());
}
