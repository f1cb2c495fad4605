#include "actors/privacy/noise_plan.hpp"

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/accountant.hpp"

using namespace starling;

namespace {

swarm_options budget_of_three() {
  swarm_options options;
  options.rounds.max = 45;
  options.privacy = {.epsilon = 3, .sample_rate = 1.0 / 30, .rows = 6000};
  return options;
}

}  // namespace

TEST_CASE("the derived noise spends the budget in the planned steps") {
  const auto round = actors::plan_noise(budget_of_three()).round;
  CHECK(round.steps == 10);
  const double spent = optimizers::epsilon_spent({round.noise, round.sample_rate, 450}, 1e-5);
  CHECK(spent <= 3);
  CHECK(spent > 2.99);
}

TEST_CASE("a public draw of members earns no credit, and a noisy row count costs little") {
  auto options = budget_of_three();
  const double noise = actors::plan_noise(options).round.noise;
  options.rounds.sample = 0.1;
  CHECK(actors::plan_noise(options).round.noise == noise);
  options.privacy.rows = 0;
  const auto counted = actors::plan_noise(options);
  CHECK(counted.row_count.steps == 1);
  CHECK(counted.round.noise > noise);
  CHECK(counted.round.noise < 1.01 * noise);
}

TEST_CASE("member-level privacy takes one step a round, without sampling") {
  auto options = budget_of_three();
  options.privacy = {.epsilon = 3, .unit = privacy_unit::member, .noise_multiplier = 2};
  const auto planned = actors::plan_noise(options);
  CHECK(planned.round == optimizers::gaussian_steps{2, 1, 1});
  CHECK(planned.row_count.steps == 0);
}
