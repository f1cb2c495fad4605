#include "aggregation/kernels/change_marks.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

#include "messages/types/change_mark.hpp"

namespace starling::aggregation::kernels {

void marked_mean(std::span<const float* const> rows, std::span<const double> weights,
                 std::span<float> out) {
  for (std::size_t k = 0; k < out.size(); ++k) {
    double sum = 0;
    double weight = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!messages::has_change_mark(rows[i][k])) continue;
      sum += weights[i] * static_cast<double>(rows[i][k]);
      weight += weights[i];
    }
    out[k] = messages::with_change_mark(weight > 0 ? static_cast<float>(sum / weight) : out[k],
                                        weight > 0);
  }
}

void marked_rank_mean(std::span<const float* const> rows, std::size_t byzantine,
                      std::size_t dropped_max, std::span<float> out) {
  std::vector<float> values;
  for (std::size_t k = 0; k < out.size(); ++k) {
    values.clear();
    for (const float* row : rows) {
      if (messages::has_change_mark(row[k])) values.push_back(row[k]);
    }
    const bool changes = values.size() > byzantine;
    values.resize(std::max(values.size(), 2 * byzantine + 1), out[k]);
    std::ranges::sort(values);
    const std::size_t dropped = std::min(dropped_max, (values.size() - 1) / 2);
    const auto kept = std::span(values).subspan(dropped, values.size() - 2 * dropped);
    const double mean =
        std::accumulate(kept.begin(), kept.end(), 0.0) / static_cast<double>(kept.size());
    out[k] = messages::with_change_mark(static_cast<float>(mean), changes);
  }
}

}  // namespace starling::aggregation::kernels
