#include "optimizers/search/shared/journal_summary.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/population.hpp"

namespace starling::optimizers {

double rank_of(const journal_entry& entry) {
  constexpr double feasible_max = 1e150;
  if (!entry.has_value() || entry.result.outputs.front().value() == worst_value) return worst_value;
  const double violation = violation_of(entry.result.outputs);
  return violation > 0 ? 1e200 * std::clamp(violation, 1e-40, 1e100)
                       : std::min(entry.result.outputs.front().value(), feasible_max);
}

bool journal_summary::add_next(const journal& all) {
  const auto& entry = *all[entries++];
  if (!entry.has_value()) ++failed;
  if (entry.checks != 0) ++checks;
  if (entry.checks != 0 ? entry.verdict != claim_verdict::confirmed : entry.needs_check)
    return false;
  const auto position = entry.checks != 0 ? entry.checks : entries;
  const auto& candidate = all[position - 1];
  if (rank_of(*candidate) == worst_value || (best && order_of(*best) <= order_of(*candidate)))
    return false;
  best = candidate;
  best_entry = position;
  return true;
}

}  // namespace starling::optimizers
