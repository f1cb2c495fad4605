#include "actors/exchange/buckets/bucket_member.hpp"

#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_session.hpp"
#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;

namespace {

actors::local_update update_in(std::uint64_t round) {
  return {{round}, number(0), number(1)};
}

std::vector<std::uint8_t> keys_of(actors::bucket_member& member, std::uint64_t round) {
  const auto packet = member.answer(actors::keys_request({round}));
  return packet ? packet->control : std::vector<std::uint8_t>();
}

}  // namespace

TEST_CASE("a member repeats the same keys, and has none for another round or after the end") {
  actors::bucket_member member({0}, secure_plan(topology::star{}, 4, 3));
  REQUIRE(member.begin(update_in(1)));
  const auto first = keys_of(member, 1);
  CHECK_FALSE(first.empty());
  CHECK(keys_of(member, 1) == first);
  CHECK(keys_of(member, 2).empty());
  CHECK_FALSE(member.answer({{1}, 4, {}, {}}));
  member.end();
  CHECK(keys_of(member, 1).empty());
}

TEST_CASE("a restarted member sits out the round in which it has already begun a sum") {
  const auto run = secure_plan(topology::star{}, 4, 3);
  REQUIRE(actors::bucket_member({0}, run).begin(update_in(2)));
  actors::bucket_member restarted({0}, run);
  CHECK_FALSE(restarted.begin(update_in(2)));
  CHECK_FALSE(restarted.begin(update_in(1)));
  CHECK(restarted.begin(update_in(3)));
}

TEST_CASE("a round that is repeated after a rewind has new keys") {
  actors::bucket_member member({0}, secure_plan(topology::star{}, 4, 3));
  REQUIRE(member.begin(update_in(1)));
  const auto first = keys_of(member, 1);
  member.rewind();
  CHECK(keys_of(member, 1).empty());
  REQUIRE(member.begin(update_in(1)));
  CHECK(keys_of(member, 1) != first);
}

TEST_CASE("a session binds the model, the round, the bucket, the range and the swarm") {
  const auto digest = [](const actors::plan& run, std::size_t bucket, std::uint64_t round,
                         float base) {
    return digest_of(actors::bucket_session(run, bucket, {round}, number(base)));
  };
  auto run = secure_plan(topology::star{}, 8, 3);
  const auto first = digest(*run, 0, 1, 0);
  CHECK(digest(*run, 0, 1, 0) == first);
  CHECK(digest(*run, 1, 1, 0) != first);
  CHECK(digest(*run, 0, 2, 0) != first);
  CHECK(digest(*run, 0, 1, 1) != first);
  run->options.secure_aggregation.range = 1;
  const auto narrow = digest(*run, 0, 1, 0);
  CHECK(narrow != first);
  run->options.name = "other";
  CHECK(digest(*run, 0, 1, 0) != narrow);
}

TEST_CASE("on a host, a member takes part only with the key that the swarm file names") {
  const auto identity_from = [](std::byte first) {
    messages::signing_seed seed;
    seed.mutate()[0] = first;
    return std::make_shared<const messages::identity>(seed, messages::agreement_seed());
  };
  auto run = secure_plan(topology::star{}, 3, 1);
  for (const auto first : {std::byte{0}, std::byte{1}, std::byte{2}}) {
    const auto peer = messages::to_hex(identity_from(first)->id().bytes());
    run->options.hosts.list.push_back({.name = peer, .address = "", .nodes = 1, .peer = peer});
  }
  run->home = std::make_shared<actors::residence>(run->options.hosts.list, 1, 3, 1);
  run->secure_keys->use_host_identity(identity_from(std::byte{9}));
  CHECK_FALSE(actors::bucket_member({1}, run).begin(update_in(1)));
  run->secure_keys->use_host_identity(identity_from(std::byte{1}));
  CHECK(actors::bucket_member({1}, run).begin(update_in(1)));
}
