#include "optimizers/privacy/audit/canary_audit.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "tests/optimizers/privacy/training/private_task.hpp"

using namespace starling::optimizers;

namespace {

/// Four full batches with noise 7.47 are one Gaussian mechanism with 3.735: ε = 1 at δ = 1e-5.
canary_audit_result audit(double noise_scale) {
  const starling::strategy::sgd how{1, 0, 0, {.local_steps = 2}};
  auto privacy = test_privacy();
  privacy.sample_rate = 1;
  privacy.noise_multiplier = 7.47 * noise_scale;
  return run_canary_audit(how, clusters_task(100, 2'050), privacy,
                          {.rounds = 2, .canaries = 4'000});
}

}  // namespace

TEST_CASE("the audit does not refute a true ε, and refutes it with a quarter of the noise") {
  const auto honest = audit(1);
  CHECK(honest.outcome.canaries == 4'000);
  CHECK(honest.outcome.guesses == 200);
  CHECK(honest.epsilon_lower_bound <= 1);
  CHECK(audit(0.25).epsilon_lower_bound > 1);
}

TEST_CASE("a small model has one canary for each parameter") {
  const auto result =
      run_canary_audit(starling::strategy::sgd{}, clusters_task(10), test_privacy(), {});
  CHECK(result.outcome.canaries == 10);
  CHECK(result.outcome.guesses == 2);
  CHECK(result.epsilon_lower_bound == 0);
}

TEST_CASE("the audit rejects what private training rejects") {
  CHECK_THROWS_AS(
      static_cast<void>(run_canary_audit(starling::strategy::sgd{}, clusters_task(10), {}, {})),
      std::invalid_argument);
}
