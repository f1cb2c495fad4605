#include "optimizers/split/placement.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "messages/types/random.hpp"

using namespace starling::optimizers;

TEST_CASE("placement: no other cut that fits has a faster slowest stage") {
  const model_profile model{12, 10, {100, 100, 20}, {400, 400, 50}};
  const stage_load load{3, 8, 8};
  starling::messages::random_source random(5);
  std::size_t fitting = 0;
  for (int trial = 0; trial < 200; ++trial) {
    std::vector<stage_capacity> stages(3);
    for (auto& one : stages) one = {0.5 + random.uniform(), 0, 4000 + 12000 * random.uniform()};
    stages[0].ends_seconds = 6 * random.uniform();
    const auto time_of = [&](const std::vector<std::size_t>& cut) {
      double slowest = 0;
      for (std::size_t i = 0; i < 3; ++i)
        slowest = std::max(slowest, stage_bytes(model, load, i, cut[i]) > stages[i].bytes
                                        ? 1e9
                                        : stages[i].seconds(cut[i]));
      return slowest;
    };
    double best = 1e9;
    for (std::size_t a = 1; a < 12; ++a) {
      for (std::size_t b = 1; a + b <= 12; ++b) best = std::min(best, time_of({12 - a - b, a, b}));
    }
    CHECK(time_of(choose_cut(model, load, stages)) == best);
    fitting += best < 1e9 ? 1 : 0;
  }
  CHECK(fitting > 50);
}

TEST_CASE(
    "placement: stage 0 has the last blocks, and equal stages idle while the pipeline fills") {
  const std::vector<std::size_t> cut{2, 3, 3};
  CHECK(part_of_cut(cut, 0).first_block == 6);
  CHECK(part_of_cut(cut, 1).first_block == 0);
  CHECK(part_of_cut(cut, 2).first_block == 3);
  for (const double idle : idle_shares(cut, std::vector<stage_capacity>{{1, 1}, {1}, {1}}, 8))
    CHECK(idle == doctest::Approx(0.2));
}
