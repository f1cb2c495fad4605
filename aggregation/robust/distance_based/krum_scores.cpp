#include "aggregation/robust/distance_based/krum_scores.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace starling::aggregation {

namespace {

std::vector<double> scores_from(const gathering& heard, const std::vector<double>& distances) {
  const std::size_t n = heard.size();

  const auto neighbours = static_cast<std::ptrdiff_t>(n - heard.byzantine() - 2);
  std::vector<double> scores(n);
  std::vector<double> others;
  for (std::size_t i = 0; i < n; ++i) {
    others.clear();
    for (std::size_t j = 0; j < n; ++j) {
      if (j != i) others.push_back(distances[i * n + j]);
    }
    // Ascending, so that the sum does not depend on who stands where.
    std::partial_sort(others.begin(), others.begin() + neighbours, others.end());
    scores[i] = std::accumulate(others.begin(), others.begin() + neighbours, 0.0);
  }
  return scores;
}

/// Equal rows have equal scores in either precision, so their order needs no proof.
bool proves_choice(const gathering& heard, const std::vector<double>& scores, std::size_t chosen) {
  constexpr double above_underflow = 1e-20;
  constexpr double below_overflow = 1e38;
  const auto ranked = ranking(scores);
  if (scores[ranked.front()] < above_underflow || scores[ranked.back()] > below_overflow)
    return false;
  const auto last = ranked[chosen - 1];
  const auto is_close = [&](std::size_t i) {
    return std::abs(scores[i] - scores[last]) <= 2 * estimate_error_max * scores[last];
  };
  return !is_close(ranked[chosen]) || std::ranges::all_of(ranked, [&](std::size_t i) {
    return !is_close(i) || heard.row(i) == heard.row(last);
  });
}

}  // namespace

std::vector<double> krum_scores(gathering& heard) {
  return scores_from(heard, heard.squared_distances());
}

std::vector<double> krum_scores_for(gathering& heard, std::size_t chosen) {
  constexpr std::size_t estimated_from = std::size_t{1} << 16U;
  // With one neighbour, the two best always tie.
  if (heard.has_distances() || heard.dimension() < estimated_from ||
      heard.size() == heard.byzantine() + 3)
    return krum_scores(heard);
  auto scores = scores_from(heard, heard.matrix().estimated_squared_distances());
  return proves_choice(heard, scores, chosen) ? scores : krum_scores(heard);
}

std::vector<std::size_t> ranking(std::span<const double> scores) {
  std::vector<std::size_t> ranked(scores.size());
  std::iota(ranked.begin(), ranked.end(), std::size_t{0});
  std::stable_sort(ranked.begin(), ranked.end(),
                   [&](std::size_t a, std::size_t b) { return scores[a] < scores[b]; });
  return ranked;
}

void judge_outvoted(gathering& heard, std::span<const double> scores,
                    std::span<const std::size_t> ranked, std::size_t chosen) {
  std::vector<std::size_t> losers(ranked.begin() + static_cast<std::ptrdiff_t>(chosen),
                                  ranked.end());
  std::sort(losers.begin(), losers.end());
  for (const std::size_t i : losers) {
    heard.judge(i, messages::refusal::outvoted, scores[i], scores[ranked[chosen - 1]]);
  }
}

}  // namespace starling::aggregation
