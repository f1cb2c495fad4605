#include "actors/jobs/scheduler/interface/shares.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <numeric>

#include "messages/types/random.hpp"

using namespace starling;

TEST_CASE("each item is in one shard, none is empty, and each has its share: 10,000 cases") {
  messages::random_source random(1);
  for (int turn = 0; turn < 10'000; ++turn) {
    std::vector<double> weights(1 + random.below(40));
    for (auto& weight : weights) {
      const double free_mb = random.below(3) == 0 ? 0 : random.uniform(0, 1e5);
      weight = actors::worker_weight(free_mb, random.uniform(0, 100));
    }
    const auto items = random.below(std::uint64_t{1} << random.below(24));
    const auto shares = actors::divide_by_weight(items, weights);
    const double total = std::reduce(weights.begin(), weights.end());
    REQUIRE(std::reduce(shares.begin(), shares.end()) == items);
    for (std::size_t i = 0; i < shares.size(); ++i) {
      REQUIRE(shares[i] > 0);
      if (total == 0) continue;
      const double due = static_cast<double>(items - shares.size()) * weights[i] / total;
      REQUIRE(std::abs(static_cast<double>(shares[i] - 1) - due) <= 1.001);  // Two roundings.
    }
  }
}

TEST_CASE("workers without weight share equally") {
  CHECK(actors::divide_by_weight(9, std::vector(3, 0.0)) == std::vector<std::uint64_t>{3, 3, 3});
}
