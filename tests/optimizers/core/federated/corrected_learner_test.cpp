#include "optimizers/core/federated/corrected_learner.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/federated/lines.hpp"

using namespace lines;
namespace kind = starling::strategy;

TEST_CASE("SCAFFOLD and FedDyn find the joint optimum, from which averaging drifts away") {
  // Losses ½ w² and 9/2 (w − 1)²: the least of their sum is at 0.9.
  const auto slope_found = [](const auto& make) {
    const auto a = make(through({-1, 1}, {0, 0}));
    const auto b = make(through({-3, 3}, {-3, 3}));
    for (std::uint64_t r = 1; r <= 200; ++r) {
      auto mean = a->propose({r}).parameters;
      const auto other = b->propose({r}).parameters;
      const auto to = mean.mutate();
      for (std::size_t i = 0; i < to.size(); ++i) to[i] = (to[i] + other.values()[i]) / 2;
      go_on_from(*a, mean, {r});
      go_on_from(*b, mean, {r});
    }
    return a->parameters().values()[0];
  };
  const kind::sgd sgd{.learning_rate = 0.05F, .work = {.local_steps = 20}};
  const kind::fedprox pulled{.learning_rate = 0.05F, .mu = 1, .work = sgd.work};
  const variate_options shared{with_variate(line(0, 0))};
  CHECK(slope_found([&](auto task) { return make_learner(sgd, task, {}); }) < 0.65F);
  CHECK(slope_found([&](auto task) { return make_scaffold(sgd, task, {}, shared); }) ==
        doctest::Approx(0.9));
  CHECK(slope_found([&](auto task) { return make_feddyn(pulled, task, {}, shared); }) ==
        doctest::Approx(0.9));
}

TEST_CASE("FedNova tells the mean of its steps, times those that count") {
  auto how = half_way;
  how.work.local_epochs = 2;
  CHECK(make_fednova(how, to_four_and_eight(), {})->propose({1}).parameters == line(1.5F, 3));
}
