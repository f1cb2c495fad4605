#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// A sum over axis 0 (ReduceSum, ReduceMean, Cross or SumBy) that takes its rows block by block,
/// and counts the rows that contribute a non-zero term to each cell. A row counts once in a cell,
/// however many of its numbers go there, and NaN is not zero.
class row_sum {
 public:
  /// Cells are counted until they reach `count_max`. With 0, nothing is counted.
  explicit row_sum(std::size_t count_max) : count_max_(count_max) {}

  /// Whether the node is one of these operators.
  static bool accepts(const onnx_node& node);

  /// A third input of Cross, which only the planner adds, is multiplied with the second.
  ///
  /// Throws: std::runtime_error where the inputs do not fit.
  void add(const onnx_call& block);

  /// The smallest count above 0; none if there is none below `count_max`.
  [[nodiscard]] std::optional<std::size_t> smallest_cell() const;
  /// Where that cell is.
  [[nodiscard]] std::size_t smallest_position() const;
  /// The count of each cell, up to `count_max`. Negative for one that `pairs` exempts.
  [[nodiscard]] std::vector<double> counts() const;
  /// The sum, after at least one block.
  [[nodiscard]] onnx_tensor take() &&;

 private:
  void start(const onnx_tensor& like, const onnx_shape& shape);
  void add_reduction(const onnx_call& block);
  void add_weighted_cross(const onnx_call& block);
  void add_cross(const onnx_call& block);
  void add_groups(const onnx_call& block);
  void count_cross(const std::vector<double>& a, const std::vector<double>& b, std::size_t rows);
  void count(std::size_t cell, std::size_t rows);

  std::size_t count_max_;
  bool started_ = false;
  /// A Cross with the attribute `pairs` = 0: two columns that both have enough rows make no cell.
  bool skips_pairs_ = false;
  std::optional<double> mean_of_;  ///< ReduceMean: how many numbers were added in all.
  onnx_tensor total_;
  std::vector<std::size_t> counts_;    ///< By cell.
  std::size_t open_cells_ = 0;         ///< Those below `count_max_`. At 0, counting stops.
  std::vector<double> product_;        ///< Cross: that of one block.
  std::vector<std::size_t> last_row_;  ///< SumBy: the last row counted in each group, from 1.
  std::size_t rows_seen_ = 0;
};

}  // namespace starling::optimizers
