#include "optimizers/privacy/audit/audit_bound.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace starling::optimizers {

namespace {

/// Returns the distribution of the number of correct guesses under ε-randomised response.
std::vector<double> correct_guess_masses(std::size_t guesses, double epsilon) {
  std::vector<double> masses(guesses + 1);
  double log_mass = -static_cast<double>(guesses) * std::log1p(std::exp(epsilon));
  for (std::size_t k = 0; k <= guesses; ++k) {
    masses[k] = std::exp(log_mass);
    if (k == guesses) break;
    log_mass += epsilon + std::log(static_cast<double>(guesses - k) / static_cast<double>(k + 1));
  }
  return masses;
}

/// Bounds the probability of at least as many correct guesses under (ε, δ)-differential privacy.
double audit_p_value(const canary_guesses& outcome, double epsilon, double delta) {
  const auto masses = correct_guess_masses(outcome.guesses, epsilon);
  double tail = 0;
  for (std::size_t k = outcome.correct; k <= outcome.guesses; ++k) tail += masses[k];
  double below = 0;
  double slope = 0;
  for (std::size_t i = 1; i <= outcome.correct; ++i) {
    below += masses[outcome.correct - i];
    slope = std::max(slope, below / static_cast<double>(i));
  }
  return tail + 2 * static_cast<double>(outcome.canaries) * delta * slope;
}

}  // namespace

double audited_epsilon(const canary_guesses& outcome, double delta, double confidence) {
  constexpr int bisections = 40;
  double refuted = 0;
  double possible = 64;  // more than any number of guesses that fits in memory can refute
  for (int i = 0; i < bisections; ++i) {
    const double middle = (refuted + possible) / 2;
    if (audit_p_value(outcome, middle, delta) < 1 - confidence) {
      refuted = middle;
    } else {
      possible = middle;
    }
  }
  return refuted;
}

}  // namespace starling::optimizers
