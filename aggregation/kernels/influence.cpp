#include "aggregation/kernels/influence.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace starling::aggregation::kernels {

namespace {

struct value {
  float is;
  std::size_t row;  ///< As a position among those looked at.
};

/// Ranks [first, last) of the values of one coordinate.
struct kept_ranks {
  std::size_t first;
  std::size_t last;
};

/// The values of some rows, one coordinate after the other.
class coordinate_reader {
 public:
  coordinate_reader(const rows& all, std::size_t proposals)
      : all_(all), proposals_(proposals), stored_(all.stored.size()), values_(all.count()) {}

  /// Ascending; none where all proposals agree.
  std::span<const value> at(std::size_t coordinate) {
    for (std::size_t j = 0; j < stored_.size(); ++j) stored_[j] = all_.stored[j][coordinate];
    const auto proposed = std::span(stored_).first(proposals_);
    if (std::ranges::all_of(proposed, [&](float x) { return x == proposed.front(); })) return {};
    for (std::size_t i = 0; i < values_.size(); ++i) values_[i] = {mixed(i), i};
    std::ranges::sort(values_, {}, &value::is);
    return values_;
  }

 private:
  [[nodiscard]] float mixed(std::size_t row) const {
    if (all_.mixing.empty()) return stored_[row];
    const auto coefficients = std::span(all_.mixing).subspan(row * stored_.size(), stored_.size());
    return static_cast<float>(
        std::inner_product(coefficients.begin(), coefficients.end(), stored_.begin(), 0.0));
  }

  const rows& all_;
  std::size_t proposals_;
  std::vector<float> stored_;
  std::vector<value> values_;
};

/// How far the values that are kept are from the origin, in the mean.
double moved(std::span<const value> sorted, kept_ranks kept, float origin) {
  double sum = 0;
  for (std::size_t i = kept.first; i < kept.last; ++i) {
    sum += std::abs(double{sorted[i].is} - double{origin});
  }
  return sum / static_cast<double>(kept.last - kept.first);
}

/// Adds to `sums` each row's part of the mean of the values that are kept; `whole`: what the
/// coordinate is worth.
void add_parts(std::span<const value> sorted, kept_ranks kept, double whole,
               std::vector<double>& sums) {
  const auto all = static_cast<double>(kept.last - kept.first) / whole;
  for (std::size_t begin = 0; begin < sorted.size();) {
    std::size_t end = begin + 1;
    while (end < sorted.size() && sorted[end].is == sorted[begin].is) ++end;
    const std::size_t from = std::max(begin, kept.first);
    const std::size_t to = std::min(end, kept.last);
    const double each =
        from < to ? static_cast<double>(to - from) / static_cast<double>(end - begin) / all : 0;
    for (; begin < end; ++begin) sums[sorted[begin].row] += each;
  }
}

/// The ranks of the `keep` values nearest to the centre; of two that are equally near the smaller.
kept_ranks nearest(std::span<const value> sorted, centre_ranks centre, std::size_t keep) {
  double twice = 0;
  for (std::size_t i = centre.first; i < centre.last; ++i) twice += 2 * double{sorted[i].is};
  twice /= static_cast<double>(centre.last - centre.first);
  std::size_t first = 0;
  while (first + keep < sorted.size() &&
         twice > double{sorted[first].is} + double{sorted[first + keep].is}) {
    ++first;
  }
  return {first, first + keep};
}

/// `ranks_of` says of the ascending values which are kept.
template <class Ranks>
std::vector<double> influence(const rows& all, std::size_t proposals,
                              std::span<const std::size_t> chosen, std::span<const float> origin,
                              const Ranks& ranks_of) {
  coordinate_reader values(all, proposals);
  std::vector<double> sums(all.count());
  for (const std::size_t at : chosen) {
    const auto sorted = values.at(at);
    if (sorted.empty()) continue;
    const kept_ranks kept = ranks_of(sorted);
    const double distance = moved(sorted, kept, origin.empty() ? 0.0F : origin[at]);
    if (distance > 0) add_parts(sorted, kept, distance, sums);
  }
  return sums;
}

}  // namespace

std::vector<double> influence_on_ranks(const rows& all, std::size_t proposals,
                                       std::span<const std::size_t> chosen,
                                       std::span<const float> origin, centre_ranks kept) {
  return influence(all, proposals, chosen, origin,
                   [&](std::span<const value>) { return kept_ranks{kept.first, kept.last}; });
}

std::vector<double> influence_on_nearest(const rows& all, std::size_t proposals,
                                         std::span<const std::size_t> chosen,
                                         std::span<const float> origin, centre_ranks centre,
                                         std::size_t keep) {
  return influence(all, proposals, chosen, origin,
                   [&](std::span<const value> sorted) { return nearest(sorted, centre, keep); });
}

}  // namespace starling::aggregation::kernels
