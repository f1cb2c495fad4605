#include "aggregation/robust/kept_values.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

#include "messages/types/random.hpp"

namespace starling::aggregation {

namespace {

/// One coordinate from each of `heard.sampled()` equal stretches.
std::vector<std::size_t> sampled_coordinates(const gathering& heard) {
  const std::size_t d = heard.dimension();
  const std::size_t count = std::min(heard.sampled(), d);
  if (count == 0) return {};
  messages::random_source random(messages::substream(heard.seed(), "kept values"));
  std::vector<std::size_t> chosen(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t begin = i * d / count;
    chosen[i] = begin + random.below((i + 1) * d / count - begin);
  }
  return chosen;
}

/// `sums` are of the rows `picked`, or of all rows if none is.
void count_influence(gathering& heard, std::span<const std::size_t> picked,
                     const std::vector<double>& sums) {
  const double total = std::accumulate(sums.begin(), sums.end(), 0.0);
  std::vector<double> shares(heard.size());
  for (std::size_t i = 0; i < sums.size(); ++i) {
    shares[picked.empty() ? i : picked[i]] =
        total > 0 ? sums[i] / total : 1 / static_cast<double>(sums.size());
  }
  heard.count(shares);
}

}  // namespace

void count_ranks(gathering& heard, std::size_t first, std::size_t last) {
  const auto chosen = sampled_coordinates(heard);
  if (chosen.empty()) return;
  count_influence(
      heard, {},
      heard.matrix().influence_on_ranks(chosen, heard.origin(), {.first = first, .last = last}));
}

void count_nearest(gathering& heard, std::span<const std::size_t> picked, rank_range centre,
                   std::size_t keep) {
  const auto chosen = sampled_coordinates(heard);
  if (chosen.empty()) return;
  const row_matrix rows = heard.matrix().select(picked);
  count_influence(heard, picked, rows.influence_on_nearest(chosen, heard.origin(), centre, keep));
}

void count_nearest(gathering& heard, rank_range centre, std::size_t keep) {
  const auto chosen = sampled_coordinates(heard);
  if (chosen.empty()) return;
  count_influence(heard, {},
                  heard.matrix().influence_on_nearest(chosen, heard.origin(), centre, keep));
}

}  // namespace starling::aggregation
