#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/run_result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::deploy {

/// What went wrong with a run that nothing stopped, or that stopped for a reason which only shows
/// in its figures; and what to change, likeliest first. Both empty: nothing is the matter.
struct diagnosis {
  std::string finding;  ///< "the model grew beyond every number by round 5".
  std::vector<std::string> advice;
  bool has_diverged = false;

  [[nodiscard]] bool found() const { return !finding.empty(); }
};

/// "the model grew beyond every number by round 5: lower strategy.learning_rate (0.1), or …"
std::string to_string(const diagnosis& what);

/// What is known of the held-out examples, by which guessing is told from learning.
struct guessing {
  std::size_t classes = 0;     ///< 0: the target is a number, or unknown.
  std::uint64_t examples = 0;  ///< That the accuracy was measured on; 0: unknown.
  /// The share of the commonest class; NaN: unknown, all are taken for equally common.
  double commonest = std::numeric_limits<double>::quiet_NaN();
  bool is_one_site = false;  ///< Other hosts hold out other examples, perhaps of other classes.
  bool trains_on_several = false;  ///< The training examples have more than one class.
  bool numeric_label = false;      ///< A table has many classes, and their names are all numbers.
  /// Of a regression: the loss of always predicting the training mean. NaN: unknown.
  double loss_of_mean = std::numeric_limits<double>::quiet_NaN();
};

guessing guessing_of(const optimizers::data_split& data, const swarm_options& options);

/// Judges models that are learned, not particles. External members, which are Python clients and
/// programs, do not read `strategy.learning_rate`.
diagnosis diagnose(const run_result& result, const swarm_options& options, const guessing& blind,
                   bool has_external_members = false);

/// Empty unless `rounds.until_accuracy` waited for a success rate that the environment lacks.
std::string success_rate_warning(const run_result& result, const swarm_options& options);

}  // namespace starling::deploy
