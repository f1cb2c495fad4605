#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace starling::optimizers {

/// The most steps with one setting that are accounted for.
inline constexpr std::uint64_t privacy_steps_max = 1'000'000'000'000;

/// Repetitions of the Gaussian mechanism on a Poisson sample. Neighbouring data sets differ by one
/// added or removed example.
struct gaussian_steps {
  double noise = 1;        ///< The noise multiplier: standard deviation divided by clipping norm.
  double sample_rate = 1;  ///< The probability that an example takes part in a step.
  std::uint64_t steps = 0;

  bool operator==(const gaussian_steps&) const = default;
};

struct privacy_budget {
  double epsilon = 0;
  double delta = 0;

  bool operator==(const privacy_budget&) const = default;
};

/// Each returns a sentence that names the invalid value and what is accepted, or nothing.
[[nodiscard]] std::string steps_problem(const gaussian_steps& entry);
[[nodiscard]] std::string delta_problem(double delta);
[[nodiscard]] std::string budget_problem(const privacy_budget& budget);

/// Returns the shortest text that reads back as exactly this number.
[[nodiscard]] std::string exact_text(double value);

/// Returns one entry for each noise and sample rate that has steps, in order of first appearance.
/// Sums of steps saturate.
[[nodiscard]] std::vector<gaussian_steps> merge_steps(std::span<const gaussian_steps> history);

}  // namespace starling::optimizers
