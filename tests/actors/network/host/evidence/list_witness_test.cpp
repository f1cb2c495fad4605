#include "actors/network/host/evidence/list_witness.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/host/evidence/signed_letters.hpp"
#include "tests/messages/types/shared.hpp"

namespace {

using namespace signed_letters;
using actors::list_witness;

messages::letter list_of(std::uint64_t round, std::uint8_t content, std::uint32_t to = 5) {
  const auto hashes = messages::testing::shared(std::vector<std::uint8_t>(64, content));
  return {{2}, {to}, messages::shard_list{{round}, {round - 1}, {30}, {0.5}, 1000, hashes}};
}

/// A list as the host that got it would forward it.
messages::forwarded_list forwarded(two_hosts& line, const messages::letter& list) {
  list_witness third;
  third.receive(list, line.list_proof_of(list));
  return third.forward(list.from, std::get<messages::shard_list>(list.what).round).value();
}

TEST_CASE("two different lists of one round are evidence, once") {
  two_hosts line;
  list_witness seen;
  const auto receive = [&](const messages::letter& list) {
    return seen.receive(list, line.list_proof_of(list));
  };
  CHECK_FALSE(receive(list_of(3, 1)));
  CHECK_FALSE(receive(list_of(3, 1, 6)));
  CHECK_FALSE(receive(list_of(4, 2)));
  const auto found = receive(list_of(3, 2, 6));
  REQUIRE(found);
  const auto first = actors::examine_list(found->first).value();
  CHECK(first.by == line.a());
  CHECK(actors::contradict(first, actors::examine_list(found->second).value()));
  CHECK_FALSE(actors::contradict(first, first));
  CHECK_FALSE(receive(list_of(3, 3)));
}

TEST_CASE("a list that a third host forwards counts only if its sender has signed it") {
  two_hosts line;
  list_witness seen;
  seen.receive(list_of(3, 1), line.list_proof_of(list_of(3, 1)));
  CHECK_FALSE(seen.compare(forwarded(line, list_of(3, 1, 9))));
  CHECK_FALSE(seen.compare(forwarded(line, list_of(4, 2, 9))));
  CHECK_FALSE(seen.compare({}));
  auto forged = forwarded(line, list_of(3, 1, 9));
  forged.payload.back() ^= 1U;
  CHECK_FALSE(seen.compare(forged));
  const auto found = seen.compare(forwarded(line, list_of(3, 2, 9)));
  REQUIRE(found);
  CHECK(actors::examine_list(found->second)->to.value == 9);
}

TEST_CASE("a list from before a host's restart contradicts nothing") {
  two_hosts line;
  list_witness seen;
  seen.receive(list_of(3, 1), line.list_proof_of(list_of(3, 1)));
  seen.restart(noon + std::chrono::seconds(1));
  CHECK_FALSE(seen.receive(list_of(3, 2), line.list_proof_of(list_of(3, 2))));
  CHECK_FALSE(seen.compare(forwarded(line, list_of(3, 1, 9))));
}

TEST_CASE("the lists of the last rounds are forwarded, each once") {
  two_hosts line;
  list_witness seen;
  for (std::uint64_t round = 1; round <= list_witness::rounds_kept + 1; ++round) {
    seen.receive(list_of(round, 1), line.list_proof_of(list_of(round, 1)));
  }
  CHECK_FALSE(seen.forward({2}, {1}));
  CHECK(seen.forward({2}, {2}));
  CHECK_FALSE(seen.forward({2}, {2}));
}

}  // namespace
