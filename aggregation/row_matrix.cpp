#include "aggregation/row_matrix.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "aggregation/kernels/change_marks.hpp"
#include "aggregation/kernels/cosines.hpp"
#include "aggregation/kernels/influence.hpp"
#include "aggregation/kernels/rank_mean.hpp"
#include "aggregation/kernels/sum_of_changes.hpp"
#include "aggregation/kernels/weighted_mean.hpp"
#include "messages/assertion.hpp"

namespace starling::aggregation {

row_matrix::row_matrix(std::size_t dimension, const kernels::workers& threads)
    : threads_(&threads) {
  rows_.size = dimension;
}

row_matrix::row_matrix(std::vector<messages::tensor> rows, const kernels::workers& threads)
    : threads_(&threads), owned_(std::move(rows)) {
  STARLING_ASSERT(!owned_.empty(), "a matrix of no rows has no dimension");
  rows_.size = owned_.front().size();
  reserve(owned_.size());
  for (const auto& row : owned_) {
    STARLING_ASSERT(row.size() == dimension(), "the rows of a matrix differ in size");
    append(row);
  }
}

void row_matrix::append(const messages::tensor& row) {
  STARLING_ASSERT(!is_mixed(), "a row is added to rows that are mixed");
  const bool is_wide = row.precision() == messages::precision::float64;
  rows_.stored.push_back(is_wide ? nullptr : row.values().data());
}

void row_matrix::mix(std::span<const double> coefficients) {
  const std::size_t before = size();
  std::vector<double> mixing;
  for (std::size_t i = 0; i < coefficients.size() / before; ++i) {
    const auto row = on_stored(coefficients.subspan(i * before, before));
    mixing.insert(mixing.end(), row.begin(), row.end());
  }
  set_mixing(std::move(mixing));
}

void row_matrix::shrink(std::span<const double> factors, const messages::tensor& origin) {
  const std::size_t m = size();
  const std::size_t before = rows_.stored.size();
  const bool add = !origin.empty() && !origin_stored_;
  const std::size_t n = before + (add ? 1 : 0);
  std::vector<double> mixing(m * n);
  for (std::size_t i = 0; i < m; ++i) {
    for (std::size_t j = 0; j < before; ++j) {
      const double now = mixing_.empty() ? (i == j ? 1.0 : 0.0) : mixing_[i * before + j];
      mixing[i * n + j] = factors[i] * now;
    }
    if (!origin.empty()) mixing[i * n + n - 1] += 1 - factors[i];
  }
  if (add) rows_.stored.push_back(origin.values().data());
  origin_stored_ = origin_stored_ || add;
  set_mixing(std::move(mixing));
}

void row_matrix::set_mixing(std::vector<double> mixing) {
  mixing_ = std::move(mixing);
  rows_.mixing.assign(mixing_.size(), 0);
  std::transform(mixing_.begin(), mixing_.end(), rows_.mixing.begin(),
                 [](double x) { return static_cast<float>(x); });
}

row_matrix row_matrix::select(std::span<const std::size_t> chosen) const {
  row_matrix some(dimension(), *threads_);
  some.owned_ = owned_;
  if (!is_mixed()) {
    for (const std::size_t i : chosen) some.rows_.stored.push_back(rows_.stored[i]);
    return some;
  }
  some.rows_.stored = rows_.stored;
  some.origin_stored_ = origin_stored_;
  const std::size_t n = rows_.stored.size();
  std::vector<double> mixing;
  for (const std::size_t i : chosen) {
    const auto row = std::span(mixing_).subspan(i * n, n);
    mixing.insert(mixing.end(), row.begin(), row.end());
  }
  some.set_mixing(std::move(mixing));
  return some;
}

std::vector<double> row_matrix::on_stored(std::span<const double> weights) const {
  if (!is_mixed()) return {weights.begin(), weights.end()};
  const std::size_t n = rows_.stored.size();
  std::vector<double> sums(n);
  for (std::size_t i = 0; i < weights.size(); ++i) {
    for (std::size_t j = 0; j < n; ++j) sums[j] += weights[i] * mixing_[i * n + j];
  }
  return sums;
}

std::size_t row_matrix::stored_before_origin() const {
  return rows_.stored.size() - (origin_stored_ ? 1 : 0);
}

/// The same rows, each of them stored.
row_matrix row_matrix::materialised() const {
  if (!is_mixed()) return *this;
  std::vector<messages::tensor> rows;
  for (std::size_t i = 0; i < size(); ++i) {
    std::vector<double> chosen(size());
    chosen[i] = 1;
    rows.push_back(mean(chosen));
  }
  return {std::move(rows), *threads_};
}

messages::tensor row_matrix::mean(std::span<const double> weights) const {
  auto out = messages::tensor::uninitialised(dimension());
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  const auto mixed = is_mixed() ? on_stored(weights) : std::vector<double>();
  kernels::weighted_mean(rows_.stored, is_mixed() ? std::span(mixed) : weights, total, out.mutate(),
                         *threads_);
  return out;
}

row_matrix::centre row_matrix::mean_with_distances(std::span<const double> weights) const {
  centre out{messages::tensor::uninitialised(dimension()), {}};
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  out.squared_distances = kernels::weighted_mean_with_distances(rows_, on_stored(weights), total,
                                                                out.point.mutate(), *threads_);
  return out;
}

messages::tensor row_matrix::blend(messages::tensor a, double share_a, const messages::tensor& b,
                                   double share_b) const {
  STARLING_ASSERT(b.empty() || b.size() == a.size(), "blended tensors differ in size");
  const std::span<float> out = a.mutate();
  const std::array<const float*, 2> rows{out.data(), b.values().data()};
  const std::array<double, 2> weights{share_a, share_b};
  const std::size_t count = b.empty() ? 1 : 2;
  kernels::weighted_mean(std::span(rows).first(count), std::span(weights).first(count), 1, out,
                         *threads_);
  return a;
}

messages::tensor row_matrix::add_changes(messages::tensor base, std::span<const double> factors,
                                         const messages::tensor& origin) const {
  if (base.empty()) base = messages::tensor(dimension());
  STARLING_ASSERT(base.size() == dimension() && factors.size() == size() &&
                      (origin.empty() || origin.size() == dimension()),
                  "the terms of a sum of changes differ in shape");
  kernels::add_changes(rows_, factors, origin.values(), base.mutate(), *threads_);
  return base;
}

messages::tensor row_matrix::marked_mean(std::span<const double> weights,
                                         messages::tensor unmarked) const {
  kernels::marked_mean(materialised().rows_.stored, weights, unmarked.mutate());
  return unmarked;
}

std::vector<double> row_matrix::squared_distances_to(const messages::tensor& point) const {
  return kernels::squared_distances_to(rows_, point.values(), *threads_);
}

std::vector<double> row_matrix::cosines_with(std::size_t reference, const messages::tensor& origin,
                                             std::span<const double> squared_lengths) const {
  return kernels::cosines_with(reference, rows_, origin.values(), squared_lengths, *threads_);
}

std::vector<double> row_matrix::squared_distances() const {
  return kernels::squared_distances(rows_, *threads_);
}

std::vector<double> row_matrix::estimated_squared_distances() const {
  return kernels::estimated_squared_distances(rows_, *threads_);
}

std::vector<double> row_matrix::cosines(std::span<const double> squared_lengths) const {
  return kernels::cosines(rows_, {}, squared_lengths, *threads_);
}

messages::tensor row_matrix::rank_mean(rank_range kept) const {
  auto out = messages::tensor::uninitialised(dimension());
  kernels::rank_mean(rows_, kept.first, kept.last, out.mutate(), *threads_);
  return out;
}

messages::tensor row_matrix::marked_rank_mean(std::size_t byzantine, std::size_t dropped_max,
                                              messages::tensor unmarked) const {
  kernels::marked_rank_mean(materialised().rows_.stored, byzantine, dropped_max, unmarked.mutate());
  return unmarked;
}

messages::tensor row_matrix::nearest_mean(rank_range around, std::size_t keep) const {
  auto out = messages::tensor::uninitialised(dimension());
  kernels::nearest_mean(rows_, around, keep, out.mutate(), *threads_);
  return out;
}

row_matrix row_matrix::columns(std::span<const std::size_t> chosen) const {
  row_matrix some(chosen.size(), *threads_);
  const float* values = some.owned_.emplace_back(kernels::values_at(rows_, chosen)).values().data();
  for (std::size_t i = 0; i < size(); ++i) some.rows_.stored.push_back(values + i * chosen.size());
  return some;
}

std::vector<sign_counts> row_matrix::signs(std::span<const std::size_t> chosen,
                                           const messages::tensor& origin,
                                           std::size_t parts) const {
  return kernels::signs_at(rows_, chosen, origin.values(), parts, *threads_);
}

std::vector<double> row_matrix::influence_on_ranks(std::span<const std::size_t> chosen,
                                                   const messages::tensor& origin,
                                                   rank_range kept) const {
  return kernels::influence_on_ranks(rows_, stored_before_origin(), chosen, origin.values(), kept);
}

std::vector<double> row_matrix::influence_on_nearest(std::span<const std::size_t> chosen,
                                                     const messages::tensor& origin,
                                                     rank_range around, std::size_t keep) const {
  return kernels::influence_on_nearest(rows_, stored_before_origin(), chosen, origin.values(),
                                       around, keep);
}

}  // namespace starling::aggregation
