#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "aggregation/kernels/chosen_columns.hpp"
#include "aggregation/kernels/nearest_mean.hpp"
#include "aggregation/kernels/rows.hpp"
#include "aggregation/kernels/squared_distances.hpp"
#include "aggregation/kernels/workers.hpp"
#include "messages/types/device_arithmetic.hpp"
#include "messages/types/tensor.hpp"

namespace starling::aggregation {

using rank_range = kernels::centre_ranks;
using kernels::estimate_error_max;
using kernels::median_ranks;
using kernels::sign_counts;

/// m rows of d finite floats, and all the arithmetic that the built-in rules do on them.
///
/// A row is a stored tensor, or a mixture of the stored tensors that is never held as a whole.
/// Arguments and results are tensors, or a few numbers for each row or pair of rows, so a caller
/// does not depend on where the floats are. An empty origin or point is zero. Hosts compare hashes
/// of the results: the precision and the order of each sum are part of the interface.
///
/// A matrix on a device uploads the rows and arguments that are elsewhere, and its results are on
/// that device. It holds its mixtures as a whole once it has needed them, and is for one thread.
class row_matrix {
 public:
  using device_pointer = std::shared_ptr<const messages::device_arithmetic>;

  /// Has no rows yet. `threads` outlives it. Without a device it computes on the processor.
  row_matrix(std::size_t dimension, const kernels::workers& threads, device_pointer device = {});
  /// Owns `rows`, of which there is at least one.
  row_matrix(std::vector<messages::tensor> rows, const kernels::workers& threads,
             device_pointer device = {});

  [[nodiscard]] std::size_t size() const { return rows_.count(); }  ///< m.
  [[nodiscard]] std::size_t dimension() const { return rows_.size; }
  [[nodiscard]] bool is_mixed() const { return !mixing_.empty(); }
  [[nodiscard]] const device_pointer& device() const { return device_; }
  /// The stored rows of a matrix on a device; else none.
  [[nodiscard]] std::span<const messages::tensor> on_device() const { return on_device_; }
  /// The rows in the processor's memory. Those on a device are downloaded.
  [[nodiscard]] const kernels::rows& floats() const;

  void reserve(std::size_t rows) { rows_.stored.reserve(rows); }
  /// Adds a row, which outlives the matrix. A row of float64 is counted, but cannot be read.
  void append(const messages::tensor& row);
  /// Row i becomes Σ coefficients[i m + j] · row j.
  void mix(std::span<const double> coefficients);
  /// Row i becomes origin + factors[i] · (row i - origin). The origin is the same in every call,
  /// and outlives the matrix.
  void shrink(std::span<const double> factors, const messages::tensor& origin);
  /// Some of the rows, in the order given.
  [[nodiscard]] row_matrix select(std::span<const std::size_t> chosen) const;
  /// How much of each stored row a weighted sum of the rows holds. The last may be the origin.
  [[nodiscard]] std::vector<double> on_stored(std::span<const double> weights) const;

  // Weighted sums. The first three sum in float32, and `add_changes` in double.

  /// Σ weights[i] · row i / Σ weights[i]; weights ≥ 0, one of them positive.
  [[nodiscard]] messages::tensor mean(std::span<const double> weights) const;
  struct centre {
    messages::tensor point;
    std::vector<double> squared_distances{};  ///< |row i - point|².
  };
  /// The mean and the distances to it, in one pass over memory.
  [[nodiscard]] centre mean_with_distances(std::span<const double> weights) const;
  /// share_a · a + share_b · b, in the storage of `a`. The shares sum to 1; an empty `b` is zero.
  [[nodiscard]] messages::tensor blend(messages::tensor a, double share_a,
                                       const messages::tensor& b, double share_b) const;
  /// base + Σ factors[i] · (row i - origin), kept finite, in the storage of `base` unless others
  /// share it. An empty base is zero. Factors may have any sign and size.
  [[nodiscard]] messages::tensor add_changes(messages::tensor base, std::span<const double> factors,
                                             const messages::tensor& origin = {}) const;
  /// In each column, the mean of the values with a change mark, or else the value of `unmarked`.
  [[nodiscard]] messages::tensor marked_mean(std::span<const double> weights,
                                             messages::tensor unmarked) const;

  // Distances to a point.

  /// |row i - point|².
  [[nodiscard]] std::vector<double> squared_distances_to(const messages::tensor& point) const;
  /// The cosine of each row i - origin with row `reference` - origin; `squared_lengths` are theirs.
  [[nodiscard]] std::vector<double> cosines_with(std::size_t reference,
                                                 const messages::tensor& origin,
                                                 std::span<const double> squared_lengths) const;

  // Pairwise distances, m × m.

  [[nodiscard]] std::vector<double> squared_distances() const;
  /// At half the cost. Unless squares over- or underflow, the relative error is below
  /// `estimate_error_max`.
  [[nodiscard]] std::vector<double> estimated_squared_distances() const;
  /// The cosines between the rows; `squared_lengths` are theirs.
  [[nodiscard]] std::vector<double> cosines(std::span<const double> squared_lengths) const;

  // Means of ranks, in each column.

  [[nodiscard]] messages::tensor rank_mean(rank_range kept) const;
  /// The mean of the values with a change mark, without up to `dropped_max` at each end, but of
  /// one or two at least. Fewer than 2 f + 1 values are filled up with the value of `unmarked`, so
  /// that f rows cannot move a column by themselves.
  [[nodiscard]] messages::tensor marked_rank_mean(std::size_t byzantine, std::size_t dropped_max,
                                                  messages::tensor unmarked) const;

  // Means of the nearest, in each column.

  /// The mean of the `keep` values that are nearest to the mean of the ranks `around`.
  [[nodiscard]] messages::tensor nearest_mean(rank_range around, std::size_t keep) const;

  // Chosen columns.

  /// A copy of these columns of all rows.
  [[nodiscard]] row_matrix columns(std::span<const std::size_t> chosen) const;
  /// The signs of row i - origin there, for each of `parts` equal parts of `chosen`.
  [[nodiscard]] std::vector<sign_counts> signs(std::span<const std::size_t> chosen,
                                               const messages::tensor& origin,
                                               std::size_t parts) const;
  /// How much each row contributes there to the distance of `rank_mean` from the origin.
  [[nodiscard]] std::vector<double> influence_on_ranks(std::span<const std::size_t> chosen,
                                                       const messages::tensor& origin,
                                                       rank_range kept) const;
  /// The same for `nearest_mean`.
  [[nodiscard]] std::vector<double> influence_on_nearest(std::span<const std::size_t> chosen,
                                                         const messages::tensor& origin,
                                                         rank_range around, std::size_t keep) const;

 private:
  struct sampled_columns;

  void store(const messages::tensor& row);
  void set_mixing(std::vector<double> mixing);
  [[nodiscard]] row_matrix materialised() const;
  [[nodiscard]] std::size_t stored_before_origin() const;
  [[nodiscard]] std::span<const messages::tensor> device_rows() const;
  [[nodiscard]] messages::tensor device_mean(std::span<const messages::tensor> rows,
                                             std::span<const double> weights, double total) const;
  [[nodiscard]] sampled_columns sample(std::span<const std::size_t> chosen,
                                       const messages::tensor& origin) const;

  const kernels::workers* threads_;
  device_pointer device_;
  std::vector<messages::tensor> owned_;      // keeps alive the rows that nobody else does
  std::vector<messages::tensor> on_device_;  // as rows_.stored, which is null until `floats`
  mutable std::vector<messages::tensor> mixed_on_device_;  // m, or empty until they are needed
  mutable kernels::rows rows_;  // stored: the rows, then the origin once rows shrink
  std::vector<double> mixing_;  // as rows_.mixing, in double; empty: nothing mixed
  bool origin_stored_ = false;
};

}  // namespace starling::aggregation
