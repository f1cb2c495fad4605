#include "actors/exchange/buckets/bucket_rows.hpp"

#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;
using messages::contribution;

namespace {

contribution from(std::uint32_t node, float value, std::uint64_t samples = 4) {
  return {{node}, number(value), {samples}};
}

}  // namespace

TEST_CASE("a bucket's row is the mean that most of its members announce") {
  const auto run = secure_plan(topology::mesh{}, 8, 1);
  const std::vector announced{from(0, 99), from(1, 5, 3), from(2, 1), from(3, 0, 0), from(4, 1)};
  const auto rows = actors::announced_bucket_means(*run, announced, {1});
  REQUIRE(rows.size() == 2);
  CHECK(number(rows[0].parameters) == 1);
  CHECK(rows[0].weight == 4);
  CHECK(number(rows[1].parameters) == 5);
  CHECK(rows[1].weight == 3);
}

TEST_CASE("an announcement of fewer members than the threshold, or more than the bucket, is void") {
  const auto run = secure_plan(topology::mesh{}, 4, 1);
  const std::vector announced{from(0, 1, 0), from(1, 1, 2), from(2, 1, 5)};
  CHECK(actors::announced_bucket_means(*run, announced, {1}).empty());
}

TEST_CASE("adversaries see the honest buckets, and can make any mean of their own") {
  auto run = secure_plan(topology::star{}, 8, 1);
  run->options.adversaries.count = 1;
  std::vector<contribution> honest;
  for (std::uint32_t node = 0; node < 7; ++node)
    honest.push_back(from(node, static_cast<float>(node)));
  const auto rows = actors::honest_bucket_means(*run, honest);
  REQUIRE(rows.size() == 1);
  CHECK(number(rows[0].parameters) == (0 + 2 + 4 + 6) / 4);
  const std::vector<node_id> liars{{7}};
  const auto forged = actors::update_for_bucket_mean(*run, {7}, liars, honest, number(-10));
  CHECK((1 + 3 + 5 + number(forged)) / 4 == -10);
}
