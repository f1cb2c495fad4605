#include "optimizers/privacy/accounting/gaussian_steps.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

#include "messages/text/number_format.hpp"

namespace starling::optimizers {

std::string steps_problem(const gaussian_steps& entry) {
  if (!(entry.noise > 0) || !std::isfinite(entry.noise)) {
    return "noise: expected a finite number above 0, found " + exact_text(entry.noise);
  }
  if (!(entry.sample_rate > 0 && entry.sample_rate <= 1)) {
    return "sample rate: expected a number above 0 and at most 1, found " +
           exact_text(entry.sample_rate);
  }
  if (entry.steps > privacy_steps_max) {
    return "steps: expected at most " + messages::grouped(privacy_steps_max) + ", found " +
           messages::grouped(entry.steps);
  }
  return {};
}

std::string delta_problem(double delta) {
  if (delta > 0 && delta < 1) return {};
  return "delta: expected a number above 0 and below 1, such as 1e-5, found " + exact_text(delta);
}

std::string budget_problem(const privacy_budget& budget) {
  if (!(budget.epsilon > 0) || !std::isfinite(budget.epsilon)) {
    return "epsilon: expected a finite number above 0, found " + exact_text(budget.epsilon);
  }
  return delta_problem(budget.delta);
}

std::string exact_text(double value) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value).ptr};
}

std::vector<gaussian_steps> merge_steps(std::span<const gaussian_steps> history) {
  std::vector<gaussian_steps> merged;
  for (const auto& entry : history) {
    if (entry.steps == 0) continue;
    const auto same = std::find_if(merged.begin(), merged.end(), [&](const auto& other) {
      return other.noise == entry.noise && other.sample_rate == entry.sample_rate;
    });
    if (same == merged.end()) {
      merged.push_back(entry);
    } else {
      same->steps += std::min(entry.steps, std::numeric_limits<std::uint64_t>::max() - same->steps);
    }
  }
  return merged;
}

}  // namespace starling::optimizers
