#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"
#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// An operator that the evaluator does not have.
struct custom_operator {
  /// Returns the node's outputs in their order. May throw std::runtime_error.
  std::function<std::vector<onnx_tensor>(const onnx_call&)> compute;
  /// Each output row depends on the same input row alone, so it may be called on blocks of rows.
  /// Otherwise it is called once, with all rows.
  bool row_wise = false;
};

struct stage_options {
  /// The inputs and node outputs whose axis 0 is the row axis.
  std::set<std::string> row_values{};
  /// The values to return. Nodes that none of them depends on are not computed.
  std::vector<std::string> outputs{};
  /// The contributions to each cell of a sum over rows are counted up to this number, such as a
  /// policy's smallest cell. 0: they are not counted.
  std::size_t count_max = 0;
  /// Asked once for each node, before the built-in operators; may be empty.
  std::function<std::optional<custom_operator>(const onnx_node&)> find_operator{};
};

struct stage_result {
  std::map<std::string, onnx_tensor> values{};  ///< The wanted outputs.
  /// For the output of each sum over rows (ReduceSum, Cross, SumBy), wanted or not: the fewest rows
  /// that contribute a non-zero term to a cell that has any. Sums whose non-empty cells all reach
  /// `count_max` are absent.
  std::map<std::string, std::size_t> small_cells{};
  std::map<std::string, std::size_t> small_cell_positions{};  ///< Of those cells, row-major.
  /// Of all those sums, if `run` is asked for them: see `row_sum::counts`.
  std::map<std::string, std::vector<double>> cell_counts{};
};

/// Evaluates a list of pure nodes. Chains of row-wise nodes and the sums that end them run on
/// blocks of rows, so their intermediate values stay in the cache and never exist whole. Every
/// value is freed after its last use, and inputs are never copied whole.
///
/// The same inputs give the same bits on every run. Immutable and thread-safe; copies share the
/// plan, so construct it once and run it in every round.
class onnx_stage {
 public:
  static constexpr std::size_t block_rows = 512;

  /// `nodes`: in topological order, without If and Loop.
  ///
  /// Throws: std::runtime_error for an unknown operator, or a value that is computed twice.
  onnx_stage(std::vector<onnx_node> nodes, const stage_options& options);

  /// The values that `run` needs: those that are read or wanted, and that no node computes.
  [[nodiscard]] const std::vector<std::string>& inputs() const;

  /// `inputs` includes the constants; further entries are ignored.
  ///
  /// Throws: std::runtime_error, with the node's output name, where inputs are missing or do not
  ///         fit. The text may depend on rows: show it at the site and never send it.
  [[nodiscard]] stage_result run(const std::map<std::string, const onnx_tensor*>& inputs,
                                 bool with_counts = false) const;

 private:
  struct plan;
  std::shared_ptr<const plan> plan_;
};

/// Whether the evaluator has the node's operator, in ONNX's domain or in `starling`.
bool is_built_in(const onnx_node& node);

}  // namespace starling::optimizers
