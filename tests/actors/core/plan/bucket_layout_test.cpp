#include "actors/core/plan/bucket_layout.hpp"

#include <set>

#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;

namespace {

using lists = std::vector<std::vector<std::uint32_t>>;

lists members_of(const actors::bucket_layout& layout) {
  lists all(layout.count());
  for (std::size_t bucket = 0; bucket < all.size(); ++bucket) {
    for (const auto node : layout.members(bucket)) {
      CHECK(layout.bucket_of(node) == bucket);
      CHECK(layout.position_of(node) == all[bucket].size());
      all[bucket].push_back(node.value);
    }
  }
  return all;
}

}  // namespace

TEST_CASE("neighbouring nodes are in different buckets, whose sizes differ by one at most") {
  const auto run = secure_plan(topology::star{}, 10, 1);
  CHECK(members_of(*run->buckets) == lists{{0, 3, 6, 9}, {1, 4, 7}, {2, 5, 8}});
  CHECK(run->buckets->terms(0) == aggregation::bucket_terms{4, 3, 1});
  CHECK(run->buckets->terms(1) == aggregation::bucket_terms{3, 3, 1});
  CHECK_FALSE(run->buckets->contains({10}));
}

TEST_CASE("a bucket never spans two aggregators of a hierarchy") {
  const auto run = secure_plan(topology::hierarchical{2, 6}, 12, 1);
  CHECK(members_of(*run->buckets) == lists{{0, 2, 4}, {1, 3, 5}, {6, 8, 10}, {7, 9, 11}});
  CHECK(run->buckets->per_aggregator() == std::vector<std::size_t>{2, 2});
}

TEST_CASE("observers are in no bucket") {
  auto run = plan_of(topology::mesh{}, 4, 1);
  run->options.hosts.list = {{.name = "a", .address = "", .nodes = 1},
                             {.name = "b", .address = "", .nodes = 1, .role = host_role::observer},
                             {.name = "c", .address = "", .nodes = 2}};
  const actors::bucket_layout layout(run->options, *run->graph);
  CHECK(members_of(layout) == lists{{0, 2, 3}});
  CHECK_FALSE(layout.contains({1}));
}

TEST_CASE("the default threshold is the smallest secure one, and decides the share of the noise") {
  swarm_options options;
  options.secure_aggregation = {.enabled = true, .bucket_size = 10, .colluders = 2};
  CHECK(actors::bucket_terms_of(options) == aggregation::bucket_terms{10, 7, 2});
  CHECK(actors::noise_variance_share(options) == 1);
  options.privacy.shared_noise = true;
  CHECK(actors::noise_variance_share(options) == 1.0 / 5);
  options.secure_aggregation.threshold = 8;
  CHECK(actors::noise_variance_share(options) == 1.0 / 6);
}

TEST_CASE("sampling draws whole buckets, and each of them in some round") {
  auto run = secure_plan(topology::star{}, 20, 1);
  run->options.rounds.sample = 0.4;
  std::set<std::uint32_t> ever;
  for (std::uint64_t round = 1; round <= 30; ++round) {
    const auto drawn = run->roster().all_drawn({round});
    CHECK(drawn.size() == 8);
    for (const auto node : drawn) {
      ever.insert(node.value);
      for (const auto mate : run->buckets->mates_of(node))
        CHECK(run->roster().drawn(mate, {round}));
    }
  }
  CHECK(ever.size() == 20);
}
