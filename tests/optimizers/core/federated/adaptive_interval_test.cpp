#include "optimizers/core/federated/adaptive_interval.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/federated/lines.hpp"

using namespace lines;

TEST_CASE("the interval grows while the swarm goes a member's way, and halves when it does not") {
  adaptive_interval one(make_gradient_learner(starling::strategy::sgd{.work = {.local_steps = 4}},
                                              to_four_and_eight(), {}),
                        {10, 4});
  std::vector<std::uint64_t> steps;
  for (const float w : {0.1F, 0.2F, 0.3F, 0.4F, 0.3F, 0.2F, 0.1F}) {
    const auto before = one.worked().value;
    one.propose({steps.size() + 1});
    steps.push_back((one.worked().value - before) / 2);
    go_on_from(one, line(w, 2 * w), {steps.size()});
  }
  CHECK(steps == std::vector<std::uint64_t>{4, 5, 7, 9, 10, 5, 4});
}
