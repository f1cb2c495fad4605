#include "optimizers/privacy/accounting/epsilon_curve.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::optimizers {

epsilon_curve::epsilon_curve(const gaussian_steps& planned, double delta,
                             std::vector<gaussian_steps> earlier)
    : history_(std::move(earlier)), planned_steps_(planned.steps), delta_(delta) {
  history_.push_back(planned);
}

double epsilon_curve::after(std::uint64_t steps) {
  constexpr std::uint64_t exact_steps_max = 512;
  if (steps > exact_steps_max && steps < planned_steps_) {
    const std::uint64_t stride = std::bit_floor(steps) / 64;
    steps = std::min(planned_steps_, steps + (stride - steps % stride) % stride);
  }
  if (const auto found = known_.find(steps); found != known_.end()) return found->second;
  history_.back().steps = steps;
  const double epsilon = epsilon_spent(history_, delta_);
  if (steps <= planned_steps_) known_.emplace(steps, epsilon);
  return epsilon;
}

}  // namespace starling::optimizers
