#include "optimizers/core/imbalance/ranking.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <functional>

namespace starling::optimizers {

std::optional<ranking> rank_examples(std::vector<scored_example> examples) {
  const auto positives =
      static_cast<double>(std::ranges::count(examples, true, &scored_example::positive));
  const double negatives = static_cast<double>(examples.size()) - positives;
  const auto unordered = [](const scored_example& one) { return std::isnan(one.score); };
  if (positives == 0 || negatives == 0 || std::ranges::any_of(examples, unordered)) return {};
  std::ranges::sort(examples, std::greater(), &scored_example::score);
  ranking out;
  double true_positives = 0;
  double false_positives = 0;
  for (std::size_t i = 0; i < examples.size();) {
    const float score = examples[i].score;
    double hits = 0;
    double misses = 0;
    for (; i < examples.size() && examples[i].score == score; ++i) {
      ++(examples[i].positive ? hits : misses);
    }
    out.auc += misses * (true_positives + hits / 2);
    true_positives += hits;
    false_positives += misses;
    if (hits == 0) continue;
    const double precision = true_positives / (true_positives + false_positives);
    out.average_precision += precision * hits;
    out.curve.push_back({score, precision, true_positives / positives});
  }
  out.auc /= positives * negatives;
  out.average_precision /= positives;
  return out;
}

}  // namespace starling::optimizers
