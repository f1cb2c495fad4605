#include "actors/core/jury/running_statistics.hpp"

#include <algorithm>
#include <numeric>

namespace starling::actors {

bool compares_directions(const aggregation::rule& rule) {
  return rule.traits().compares_directions;
}

messages::result<messages::combination, aggregation::rule_error> combine_without_statistics(
    aggregation::rule& rule, std::span<const messages::contribution> updates,
    const aggregation::round_context& context, std::span<const std::size_t> statistics,
    std::size_t first) {
  const auto origin = context.origin.values();
  std::vector<std::size_t> positions;
  for (const std::size_t at : statistics) {
    if (at >= first && at - first < origin.size()) positions.push_back(at - first);
  }
  std::vector<messages::contribution> trained(updates.begin(), updates.end());
  for (auto& one : trained) {
    // The rule rejects what is malformed, so it must still see that.
    if (one.parameters.size() != origin.size() || !one.parameters.all_finite()) continue;
    const auto values = one.parameters.mutate();
    for (const std::size_t at : positions) values[at] = origin[at];
  }
  auto combined = rule.combine(trained, context);
  if (!combined) return combined;
  const auto result = combined->parameters.mutate();
  std::vector<float> column;
  for (const std::size_t at : positions) {
    column.clear();
    for (std::size_t i = 0; i < combined->weights.size(); ++i) {
      if (combined->weights[i] > 0) column.push_back(updates[i].parameters.values()[at]);
    }
    if (column.empty()) break;
    std::ranges::sort(column);
    result[at] = std::midpoint(column[(column.size() - 1) / 2], column[column.size() / 2]);
  }
  return combined;
}

}  // namespace starling::actors
