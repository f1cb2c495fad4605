#pragma once

#include <algorithm>
#include <numeric>
#include <span>
#include <vector>

#include "aggregation/gathering.hpp"
#include "messages/types/change_mark.hpp"

namespace starling::aggregation {

/// Where updates have change marks, ranks each parameter of `result` again, among the nodes that
/// changed it. Fewer than 2 f + 1 are filled up with its value in `result`, so that f nodes cannot
/// move a parameter by themselves. `trimmed(n)`: how many of n values to drop at each end.
inline void rank_marked_changes(const gathering& heard, std::span<float> result, auto trimmed) {
  if (!heard.changes_marked() || !heard.revised() || heard.byzantine() == 0) return;
  std::vector<messages::tensor> rows(heard.size());
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i] = heard.row(i);
  std::vector<float> values;
  for (std::size_t k = 0; k < result.size(); ++k) {
    values.clear();
    for (const auto& row : rows) {
      if (messages::has_change_mark(row.values()[k])) values.push_back(row.values()[k]);
    }
    const bool changes = values.size() > heard.byzantine();
    values.resize(std::max(values.size(), 2 * heard.byzantine() + 1), result[k]);
    std::ranges::sort(values);
    const std::size_t dropped = trimmed(values.size());
    const auto kept = std::span(values).subspan(dropped, values.size() - 2 * dropped);
    const double mean =
        std::accumulate(kept.begin(), kept.end(), 0.0) / static_cast<double>(kept.size());
    result[k] = messages::with_change_mark(static_cast<float>(mean), changes);
  }
}

}  // namespace starling::aggregation
