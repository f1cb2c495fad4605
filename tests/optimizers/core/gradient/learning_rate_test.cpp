#include "optimizers/core/gradient/learning_rate.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <cstdint>
#include <vector>

#include "optimizers/core/gradient/update_rule.hpp"
#include "tests/optimizers/core/gradient/parabola.hpp"

using starling::messages::round_number;
using starling::optimizers::learning_rate;
using schedule = starling::strategy::rate_schedule;
using shape = enum schedule::shape;

namespace {

void check(const schedule& how, float initial, const std::vector<double>& from_the_first_on) {
  for (std::size_t i = 0; i < from_the_first_on.size(); ++i) {
    CAPTURE(i);
    const auto rate = learning_rate(round_number{i + 1}, initial, how);
    CHECK(static_cast<double>(rate) == doctest::Approx(from_the_first_on[i]).epsilon(1e-6));
  }
}

}  // namespace

TEST_CASE("without a schedule the learning rate is what was given, to the bit") {
  for (const std::uint64_t round : {1U, 2U, 1'000'000U}) {
    CHECK(learning_rate(round_number{round}, 0.1F, {}) == 0.1F);
  }
}

TEST_CASE("steps: as PyTorch's StepLR with step_size 2 and gamma 0.5") {
  check({.shape = shape::step, .step_size = 2, .gamma = 0.5F}, 0.8F,
        {0.8, 0.8, 0.4, 0.4, 0.2, 0.2, 0.1});
}

TEST_CASE("cosine: as PyTorch's CosineAnnealingLR with T_max 4 and eta_min 0.1, and then eta_min") {
  const double quarter = std::sqrt(0.5);
  check({.shape = shape::cosine, .t_max = 4, .eta_min = 0.1F}, 0.5F,
        {0.5, 0.1 + 0.2 * (1 + quarter), 0.3, 0.1 + 0.2 * (1 - quarter), 0.1, 0.1});
}

TEST_CASE("a warm-up rises in equal parts, and the schedule follows") {
  check({.warmup_rounds = 4}, 0.4F, {0.1, 0.2, 0.3, 0.4, 0.4});
  check({.shape = shape::step, .step_size = 1, .gamma = 0.5F, .warmup_rounds = 2}, 0.8F,
        {0.4, 0.8, 0.4, 0.2});
  // From round 2 to round 5 the cosine has four rounds, as above.
  check({.shape = shape::cosine, .t_max = 5, .warmup_rounds = 2}, 1, {0.5, 1, 0.853553, 0.5});
  check({.warmup_rounds = 1}, 0.4F, {0.4, 0.4});
}

TEST_CASE("a cosine that is over before its warm-up is at its lowest") {
  check({.shape = shape::cosine, .t_max = 2, .eta_min = 0.1F, .warmup_rounds = 3}, 0.9F,
        {0.3, 0.6, 0.1, 0.1});
}

TEST_CASE("every gradient strategy takes the learning rate of the round") {
  const starling::strategy::local_work work{
      .schedule = {.shape = shape::step, .step_size = 1, .gamma = 0.5F}};
  const std::vector<float> none = {0, 0};
  const auto moved = [&](const starling::strategy::gradient& how, std::uint64_t round) {
    const auto rule = starling::optimizers::make_update_rule(how);
    rule->begin(round_number{round});
    std::vector<float> w = {3, -1};
    const std::vector<float> input = {0}, target = {1};
    rule->step(parabola(), w, none, {input, target});
    return static_cast<double>(3 - w[0]);
  };
  using namespace starling::strategy;
  for (const gradient& how :
       {gradient(sgd{.work = work}), gradient(sgd{.momentum = 0.9F, .work = work}),
        gradient(adam{.learning_rate = 0.1F, .work = work}), gradient(fedprox{.work = work})}) {
    CHECK(moved(how, 3) == doctest::Approx(moved(how, 1) / 4).epsilon(1e-5));
  }
}
