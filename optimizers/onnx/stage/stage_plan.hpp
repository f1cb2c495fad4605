#pragma once

// The order in which a stage computes its nodes. Only the evaluator uses it.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "optimizers/onnx/stage/onnx_stage.hpp"

namespace starling::optimizers {

/// Values are numbered. This number is that of an input or output that is left out.
inline constexpr std::size_t absent_value = std::numeric_limits<std::size_t>::max();

struct planned_node {
  enum class mode : std::uint8_t { whole, row_wise, sum };

  onnx_node node;
  std::function<std::vector<onnx_tensor>(const onnx_call&)> compute{};
  mode runs = mode::whole;
  std::vector<std::size_t> inputs{};
  std::vector<std::size_t> outputs{};
  std::vector<std::size_t> blocks_freed{};  ///< Blocks that no later node of the pass reads.
  std::vector<std::size_t> blocks_kept{};   ///< Outputs that are needed whole after the pass.
};

/// One node on whole values, or one pass over the rows by row-wise nodes and sums.
struct planned_step {
  std::vector<planned_node> nodes{};
  std::vector<std::size_t> row_inputs{};  ///< Whole values that a pass reads block by block.
  std::vector<std::size_t> freed{};       ///< Whole values that nothing needs after this step.
};

struct stage_plan {
  std::vector<std::string> names{};  ///< By value.
  std::vector<bool> has_rows{};      ///< By value.
  std::vector<std::size_t> inputs{};
  std::vector<std::size_t> outputs{};
  std::vector<planned_step> steps{};
};

/// Puts as many nodes as possible into each pass. Nodes share a pass only if values with the row
/// axis connect them, because two tables may differ in length.
///
/// Throws: std::runtime_error, as the constructor of `onnx_stage` does.
stage_plan plan_stage(std::vector<onnx_node> nodes, const stage_options& options);

/// None where the evaluator does not have the operator.
std::optional<custom_operator> built_in_operator(const onnx_node& node);

}  // namespace starling::optimizers
