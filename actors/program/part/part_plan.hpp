#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "optimizers/onnx/stage/onnx_stage.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"

namespace starling::programs {

/// The steps that run a peer's parts. Values, steps and blocks refer to each other by position.
/// A loop runs one iteration at a time, so each value needs one place. It points into the parts.
struct part_plan {
  struct value_entry {
    std::string name{};
    const tensor_type* type = nullptr;
    const tensor* constant = nullptr;
    std::size_t block = 0;
    std::uint64_t readers = 0;  ///< The steps that need it, and one more for a result of its block.
  };

  enum class action : std::uint8_t {
    stage,
    loop,
    branch,
    transmit,
    receive,
    call,
    control,
    output
  };
  struct step {
    action kind = action::stage;
    const node* source = nullptr;  ///< Of a stage: its last node.
    std::vector<std::size_t> inputs{};
    std::vector<std::size_t> outputs{};
    std::vector<std::size_t> needs{};   ///< The values of its own block that it or its bodies read.
    std::vector<std::size_t> after{};   ///< The steps before it that use the same slots.
    std::vector<std::size_t> bodies{};  ///< A loop's body, or the then and else branches.
    std::optional<optimizers::onnx_stage> stage{};
    std::size_t nodes = 1;
    double times = 1;  ///< How often it runs at most.
  };

  /// A part, a loop's body or a branch.
  struct block {
    std::vector<std::size_t> steps{};
    std::vector<std::size_t> inputs{};
    std::vector<std::size_t> outputs{};
    std::vector<std::size_t> owned{};  ///< Its values, without the constants.
  };

  std::vector<value_entry> entries{};
  std::vector<step> steps{};
  std::vector<block> blocks{};
  std::vector<std::size_t> roots{};  ///< The block of each part.
};

/// Groups the pure nodes that wait for the same events into stages of at most `stage_nodes_max`.
/// Sums count their cells up to `count_max`. Throws: program_error of kind unknown_operator.
part_plan plan_parts(const std::vector<derived_part>& parts, std::size_t count_max,
                     std::size_t stage_nodes_max);

}  // namespace starling::programs
