#pragma once

#include <cstdint>

#include "actors/core/plan/round_roster.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::actors {

/// What a private run releases about each node's data. It follows from the options alone, so all
/// hosts derive the same.
struct noise_plan {
  optimizers::gaussian_steps round;  ///< The most steps that a node takes in one round.
  /// The noisy row count that each start of a process releases; 0 steps where there is none.
  optimizers::gaussian_steps row_count;
  std::uint64_t rounds = 0;  ///< The most rounds in which one node works.
};

/// A derived noise multiplier leaves room for this many row counts: one run and two resumes.
inline constexpr std::uint64_t planned_row_counts = 3;

/// The most rounds in which one node works, with sampling or in an asynchronous star.
std::uint64_t busiest_node_rounds(const swarm_options& options, const node_groups* groups);

/// `rounds`: in how many a node works; 0: in all. Sampling amplifies nothing, because every host
/// knows who is drawn.
///
/// Throws: invalid_swarm, where no noise meets the budget.
[[nodiscard]] noise_plan plan_noise(const swarm_options& options, std::uint64_t rounds = 0);

}  // namespace starling::actors
