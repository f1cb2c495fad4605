#include "aggregation/row_matrix.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "aggregation/kernels/change_marks.hpp"
#include "aggregation/kernels/cosines.hpp"
#include "aggregation/kernels/headroom.hpp"
#include "aggregation/kernels/influence.hpp"
#include "aggregation/kernels/rank_mean.hpp"
#include "aggregation/kernels/subset_sums.hpp"
#include "aggregation/kernels/sum_of_changes.hpp"
#include "aggregation/kernels/weighted_mean.hpp"
#include "messages/assertion.hpp"

namespace starling::aggregation {

/// Some columns of the stored rows and of the origin, in the processor's memory.
struct row_matrix::sampled_columns {
  std::vector<float> values{};
  kernels::rows rows{};  // in `values`, as is the origin
  std::span<const float> origin{};
  std::vector<std::size_t> all{};
};

row_matrix::row_matrix(std::size_t dimension, const kernels::workers& threads,
                       device_pointer device)
    : threads_(&threads), device_(std::move(device)) {
  rows_.size = dimension;
}

row_matrix::row_matrix(std::vector<messages::tensor> rows, const kernels::workers& threads,
                       device_pointer device)
    : threads_(&threads), device_(std::move(device)), owned_(std::move(rows)) {
  STARLING_ASSERT(!owned_.empty(), "a matrix of no rows has no dimension");
  rows_.size = owned_.front().size();
  if (dimension() == 0) device_ = nullptr;
  reserve(owned_.size());
  for (const auto& row : owned_) {
    STARLING_ASSERT(row.size() == dimension(), "the rows of a matrix differ in size");
    append(row);
  }
}

const kernels::rows& row_matrix::floats() const {
  for (std::size_t j = 0; j < on_device_.size(); ++j) {
    if (rows_.stored[j] == nullptr) rows_.stored[j] = on_device_[j].values().data();
  }
  return rows_;
}

void row_matrix::append(const messages::tensor& row) {
  STARLING_ASSERT(!is_mixed(), "a row is added to rows that are mixed");
  store(row);
}

void row_matrix::store(const messages::tensor& row) {
  const bool is_wide = row.precision() == messages::precision::float64;
  if (device_) on_device_.push_back(is_wide ? messages::tensor() : device_->uploaded(row));
  rows_.stored.push_back(is_wide || device_ ? nullptr : row.values().data());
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
  if (add) store(origin);
  origin_stored_ = origin_stored_ || add;
  set_mixing(std::move(mixing));
}

void row_matrix::set_mixing(std::vector<double> mixing) {
  mixing_ = std::move(mixing);
  mixed_on_device_.clear();
  rows_.mixing.assign(mixing_.size(), 0);
  std::transform(mixing_.begin(), mixing_.end(), rows_.mixing.begin(),
                 [](double x) { return static_cast<float>(x); });
}

row_matrix row_matrix::select(std::span<const std::size_t> chosen) const {
  row_matrix some(dimension(), *threads_, device_);
  some.owned_ = owned_;
  if (!is_mixed()) {
    for (const std::size_t i : chosen) {
      some.rows_.stored.push_back(rows_.stored[i]);
      if (device_) some.on_device_.push_back(on_device_[i]);
    }
    return some;
  }
  some.rows_.stored = rows_.stored;
  some.on_device_ = on_device_;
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
  return {std::move(rows), *threads_, device_};
}

/// The m rows of a matrix on a device.
std::span<const messages::tensor> row_matrix::device_rows() const {
  if (!is_mixed()) return on_device_;
  if (mixed_on_device_.empty()) {
    mixed_on_device_ = device_->mixed(on_device_, kernels::mixture_of(rows_));
  }
  return mixed_on_device_;
}

messages::tensor row_matrix::device_mean(std::span<const messages::tensor> rows,
                                         std::span<const double> weights, double total) const {
  std::vector<messages::tensor> weighed;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (weights[i] > 0) weighed.push_back(rows[i]);
  }
  if (weighed.empty()) return messages::tensor(rows.front().size());
  const auto scaled = kernels::factors_of(weights.first(rows.size()), total);
  return device_->weighted_mean(weighed, scaled.factors, scaled.divisor);
}

row_matrix::sampled_columns row_matrix::sample(std::span<const std::size_t> chosen,
                                               const messages::tensor& origin) const {
  sampled_columns some{.rows = rows_, .all = std::vector<std::size_t>(chosen.size())};
  if (chosen.empty()) return some;
  auto read = on_device_;
  if (!origin.empty()) read.push_back(origin);
  some.values = device_->sample(read, chosen);
  some.rows.size = chosen.size();
  for (std::size_t j = 0; j < on_device_.size(); ++j) {
    some.rows.stored[j] = some.values.data() + j * chosen.size();
  }
  some.origin = std::span(some.values).subspan(on_device_.size() * chosen.size());
  std::ranges::iota(some.all, std::size_t{0});
  return some;
}

messages::tensor row_matrix::mean(std::span<const double> weights) const {
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  const auto mixed = is_mixed() ? on_stored(weights) : std::vector<double>();
  if (is_mixed()) weights = mixed;
  if (device_) return device_mean(on_device_, weights, total);
  auto out = messages::tensor::uninitialised(dimension());
  kernels::weighted_mean(rows_.stored, weights, total, out.mutate(), *threads_);
  return out;
}

row_matrix::centre row_matrix::mean_with_distances(std::span<const double> weights) const {
  if (device_) {
    const auto point = mean(weights);
    return {point, squared_distances_to(point)};
  }
  centre out{messages::tensor::uninitialised(dimension()), {}};
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  out.squared_distances = kernels::weighted_mean_with_distances(rows_, on_stored(weights), total,
                                                                out.point.mutate(), *threads_);
  return out;
}

messages::tensor row_matrix::blend(messages::tensor a, double share_a, const messages::tensor& b,
                                   double share_b) const {
  STARLING_ASSERT(b.empty() || b.size() == a.size(), "blended tensors differ in size");
  const std::array<double, 2> weights{share_a, share_b};
  const std::size_t count = b.empty() ? 1 : 2;
  if (device_) {
    const std::array both{std::move(a), b};
    return device_mean(std::span(both).first(count), weights, 1);
  }
  const std::span<float> out = a.mutate();
  const std::array<const float*, 2> rows{out.data(), b.values().data()};
  kernels::weighted_mean(std::span(rows).first(count), std::span(weights).first(count), 1, out,
                         *threads_);
  return a;
}

messages::tensor row_matrix::add_changes(messages::tensor base, std::span<const double> factors,
                                         const messages::tensor& origin) const {
  STARLING_ASSERT((base.empty() || base.size() == dimension()) && factors.size() == size() &&
                      (origin.empty() || origin.size() == dimension()),
                  "the terms of a sum of changes differ in shape");
  if (device_) return device_->add_changes(base, device_rows(), factors, origin);
  if (base.empty()) base = messages::tensor(dimension());
  kernels::add_changes(rows_, factors, origin.values(), base.mutate(), *threads_);
  return base;
}

messages::tensor row_matrix::marked_mean(std::span<const double> weights,
                                         messages::tensor unmarked) const {
  if (device_) return device_->marked_mean(materialised().on_device_, weights, unmarked);
  kernels::marked_mean(materialised().rows_.stored, weights, unmarked.mutate());
  return unmarked;
}

std::vector<double> row_matrix::squared_distances_to(const messages::tensor& point) const {
  if (device_) {
    return device_->squared_distances_to(device_rows(), point, kernels::order_to_point(rows_));
  }
  return kernels::squared_distances_to(rows_, point.values(), *threads_);
}

std::vector<double> row_matrix::cosines_with(std::size_t reference, const messages::tensor& origin,
                                             std::span<const double> squared_lengths) const {
  if (device_) {
    const auto units =
        device_->scaled_changes(device_rows(), kernels::unit_scales(squared_lengths), origin);
    const auto order = kernels::order_of_cosines_with(rows_);
    return kernels::to_cosines_with(
        reference, device_->squared_distances_to(units, units[reference], order), squared_lengths);
  }
  return kernels::cosines_with(reference, rows_, origin.values(), squared_lengths, *threads_);
}

std::vector<double> row_matrix::squared_distances() const {
  if (device_) {
    constexpr auto of = messages::precision::float64;
    return device_->squared_distances(device_rows(), of, kernels::order_of_pairs(rows_, of));
  }
  return kernels::squared_distances(rows_, *threads_);
}

std::vector<double> row_matrix::estimated_squared_distances() const {
  if (device_) {
    constexpr auto of = messages::precision::float32;
    return device_->squared_distances(device_rows(), of, kernels::order_of_pairs(rows_, of));
  }
  return kernels::estimated_squared_distances(rows_, *threads_);
}

std::vector<double> row_matrix::cosines(std::span<const double> squared_lengths) const {
  if (device_) {
    const auto units =
        device_->scaled_changes(device_rows(), kernels::unit_scales(squared_lengths), {});
    const auto order = kernels::order_of_cosines(rows_);
    return kernels::to_cosines(
        device_->squared_distances(units, messages::precision::float64, order), squared_lengths);
  }
  return kernels::cosines(rows_, {}, squared_lengths, *threads_);
}

messages::tensor row_matrix::rank_mean(rank_range kept) const {
  if (device_) {
    return device_->rank_mean(device_rows(), {.first = kept.first, .last = kept.last},
                              kernels::headroom(kept.last - kept.first));
  }
  auto out = messages::tensor::uninitialised(dimension());
  kernels::rank_mean(rows_, kept.first, kept.last, out.mutate(), *threads_);
  return out;
}

messages::tensor row_matrix::marked_rank_mean(std::size_t byzantine, std::size_t dropped_max,
                                              messages::tensor unmarked) const {
  if (device_) {
    return device_->marked_rank_mean(materialised().on_device_, byzantine, dropped_max, unmarked);
  }
  kernels::marked_rank_mean(materialised().rows_.stored, byzantine, dropped_max, unmarked.mutate());
  return unmarked;
}

messages::tensor row_matrix::nearest_mean(rank_range around, std::size_t keep) const {
  if (device_) {
    return device_->nearest_mean(device_rows(), {.first = around.first, .last = around.last}, keep);
  }
  auto out = messages::tensor::uninitialised(dimension());
  kernels::nearest_mean(rows_, around, keep, out.mutate(), *threads_);
  return out;
}

row_matrix row_matrix::columns(std::span<const std::size_t> chosen) const {
  if (device_ && !chosen.empty())
    return {device_->columns(device_rows(), chosen), *threads_, device_};
  row_matrix some(chosen.size(), *threads_);
  const float* values = some.owned_.emplace_back(kernels::values_at(rows_, chosen)).values().data();
  for (std::size_t i = 0; i < size(); ++i) some.rows_.stored.push_back(values + i * chosen.size());
  return some;
}

std::vector<sign_counts> row_matrix::signs(std::span<const std::size_t> chosen,
                                           const messages::tensor& origin,
                                           std::size_t parts) const {
  if (!device_) return kernels::signs_at(rows_, chosen, origin.values(), parts, *threads_);
  const auto counts = device_->signs(device_rows(), chosen, origin, parts);
  std::vector<sign_counts> found;
  for (std::size_t part = 0; part < parts; ++part) {
    const auto some = std::span(counts).subspan(part * size(), size());
    found.emplace_back(some.begin(), some.end());
  }
  return found;
}

std::vector<double> row_matrix::influence_on_ranks(std::span<const std::size_t> chosen,
                                                   const messages::tensor& origin,
                                                   rank_range kept) const {
  if (device_) {
    const auto some = sample(chosen, origin);
    return kernels::influence_on_ranks(some.rows, stored_before_origin(), some.all, some.origin,
                                       kept);
  }
  return kernels::influence_on_ranks(rows_, stored_before_origin(), chosen, origin.values(), kept);
}

std::vector<double> row_matrix::influence_on_nearest(std::span<const std::size_t> chosen,
                                                     const messages::tensor& origin,
                                                     rank_range around, std::size_t keep) const {
  if (device_) {
    const auto some = sample(chosen, origin);
    return kernels::influence_on_nearest(some.rows, stored_before_origin(), some.all, some.origin,
                                         around, keep);
  }
  return kernels::influence_on_nearest(rows_, stored_before_origin(), chosen, origin.values(),
                                       around, keep);
}

}  // namespace starling::aggregation
