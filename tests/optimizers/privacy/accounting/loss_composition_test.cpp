#include "optimizers/privacy/accounting/loss_composition.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

// Randomised response: each step loses 1/8 or -1/8, so the total is binomial.
constexpr int response_steps = 300;
constexpr double response_loss = 0.125;

double response_win() {
  return 1 / (1 + std::exp(-response_loss));
}

std::vector<loss_distribution> responses() {
  const std::vector<double> masses{1 - response_win(), 0, response_win()};
  return {{.first = -1, .masses = masses, .steps = 100},
          {.first = -1, .masses = masses, .steps = response_steps - 100}};
}

double response_delta(double epsilon) {
  double delta = 0;
  double mass = std::pow(1 - response_win(), response_steps);
  for (int wins = 0; wins <= response_steps; ++wins) {
    const double loss = (2 * wins - response_steps) * response_loss;
    delta += mass * std::max(0.0, -std::expm1(epsilon - loss));
    mass *= (response_steps - wins) / (wins + 1.0) * std::exp(response_loss);
  }
  return delta;
}

}  // namespace

TEST_CASE("composition by FFT gives the binomial's delta, and with a tilt also a tiny one") {
  loss_window window{.spacing = response_loss, .first = -512, .size = 1024};
  const auto check = [&](double delta) {
    const auto found = compose_losses(responses(), window, delta);
    CHECK(response_delta(found.epsilon) <= delta);
    CHECK(response_delta(found.epsilon) > delta * 0.999);
    CHECK(found.rounding_share < 1e-3);
  };
  check(0.1);
  check(1e-6);
  CHECK(std::isinf(compose_losses(responses(), window, 1e-25).epsilon));
  window.tilt = 4;
  check(1e-25);
}

TEST_CASE("a window that starts too high only raises epsilon") {
  for (const double tilt : {0.0, 2.0}) {
    const loss_window window{.spacing = response_loss, .first = 48, .size = 256, .tilt = tilt};
    for (const double delta : {0.5, 1e-3, 1e-8}) {
      CHECK(response_delta(compose_losses(responses(), window, delta).epsilon) <= delta);
    }
  }
}
