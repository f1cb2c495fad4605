#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// The epsilon after each step of a run, cheaply enough to report it in every round.
///
/// It is `epsilon_spent` for up to 512 steps, at the planned last step, and beyond that step. In
/// between, the steps are rounded up by less than 1/64, so the number of calculations grows with
/// the logarithm of the run's length. Results are cached. Not thread-safe.
class epsilon_curve {
 public:
  /// `earlier` is what was spent before the run; every epsilon includes it.
  epsilon_curve(const gaussian_steps& planned, double delta,
                std::vector<gaussian_steps> earlier = {});

  /// Returns an upper bound on epsilon after this many steps of the run.
  [[nodiscard]] double after(std::uint64_t steps);

 private:
  std::vector<gaussian_steps> history_;  ///< The run is the last entry.
  std::uint64_t planned_steps_;
  double delta_;
  std::map<std::uint64_t, double> known_;
};

}  // namespace starling::optimizers
