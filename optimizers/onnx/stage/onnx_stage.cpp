#include "optimizers/onnx/stage/onnx_stage.hpp"

#include <algorithm>
#include <cstring>
#include <span>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/onnx/stage/row_sum.hpp"
#include "optimizers/onnx/stage/stage_plan.hpp"

namespace starling::optimizers {

namespace {

constexpr std::int64_t stage_operator_version = 17;

/// Fills `to` from the start of `from`. For a block of this size, memcpy uses a string instruction,
/// which reads uncached memory at half the speed on some processors.
template <class Number>
void copy_with_prefetch(std::span<const Number> from, std::span<Number> to) {
  constexpr std::size_t cache_line = 64 / sizeof(Number);
  constexpr std::size_t ahead = 32 * cache_line;
  std::size_t i = 0;
  for (; i + cache_line <= to.size(); i += cache_line) {
    __builtin_prefetch(&from[std::min(i + ahead, from.size() - 1)]);
    std::memcpy(&to[i], &from[i], cache_line * sizeof(Number));
  }
  for (; i < to.size(); ++i) to[i] = from[i];
}

/// The values of one run.
class stage_run {
 public:
  stage_run(const stage_plan& plan, std::size_t count_max, bool with_counts)
      : plan_(plan),
        count_max_(count_max),
        with_counts_(with_counts),
        given_(plan.names.size()),
        owned_(plan.names.size()),
        blocks_(plan.names.size()) {}

  stage_result run(const std::map<std::string, const onnx_tensor*>& inputs) && {
    for (const auto value : plan_.inputs) {
      const auto found = inputs.find(plan_.names[value]);
      if (found == inputs.end() || found->second == nullptr) reject(value, "is not given");
      given_[value] = found->second;
      check_filled(value, *found->second);
    }
    for (const auto& step : plan_.steps) {
      if (step.row_inputs.empty()) {
        compute(step.nodes.front(), owned_);
      } else {
        run_pass(step);
      }
      for (const auto value : step.freed) owned_[value] = {};
    }
    for (const auto value : plan_.outputs) {
      if (given_[value] != nullptr) owned_[value] = *given_[value];
      result_.values.emplace(plan_.names[value], std::move(owned_[value]));
    }
    return std::move(result_);
  }

 private:
  [[noreturn]] void reject(std::size_t value, const std::string& reason) const {
    throw std::runtime_error("'" + plan_.names[value] + "' " + reason);
  }

  /// Operators trust a tensor's shape.
  void check_filled(std::size_t value, const onnx_tensor& tensor) const {
    const bool typed = !tensor.exact || tensor.whole != (tensor.exact == onnx_element::float64);
    if (typed && numbers_in(tensor.shape) == tensor.size()) return;
    reject(value, "does not have the numbers of its shape and type");
  }

  [[nodiscard]] const onnx_tensor& whole(std::size_t value) const {
    return given_[value] != nullptr ? *given_[value] : owned_[value];
  }

  /// Calls `use` with the node's inputs, and adds the node to the text of an error.
  template <class Use>
  void with_inputs(const planned_node& node, const Use& use) {
    const bool in_pass = node.runs != planned_node::mode::whole;
    arguments_.clear();
    for (const auto value : node.inputs) {
      if (value == absent_value) {
        arguments_.push_back(nullptr);
      } else {
        arguments_.push_back(in_pass && plan_.has_rows[value] ? &blocks_[value] : &whole(value));
      }
    }
    try {
      use(onnx_call{node.node, arguments_, stage_operator_version});
    } catch (const std::runtime_error& error) {
      const auto where = node.node.source.empty() ? "" : " at " + node.node.source;
      throw std::runtime_error("'" + node.node.outputs.front() + "'" + where + ": " + error.what());
    }
  }

  void compute(const planned_node& node, std::vector<onnx_tensor>& to) {
    std::vector<onnx_tensor> results;
    with_inputs(node, [&](const onnx_call& call) { results = node.compute(call); });
    for (std::size_t i = 0; i < node.outputs.size(); ++i) {
      const auto value = node.outputs[i];
      if (value == absent_value) continue;
      if (i >= results.size()) reject(value, "is not a result of " + node.node.operation);
      check_filled(value, results[i]);
      to[value] = std::move(results[i]);
    }
  }

  void run_pass(const planned_step& step) {
    const auto& first_shape = whole(step.row_inputs.front()).shape;
    const std::int64_t rows = first_shape.empty() ? 0 : first_shape.front();
    for (const auto value : step.row_inputs) {
      check_rows(value, whole(value), rows);
      blocks_[value] = zeros_like(whole(value), {0});
      blocks_[value].shape = whole(value).shape;
    }
    std::vector<row_sum> sums(step.nodes.size(), row_sum(count_max_));
    constexpr auto block_rows = static_cast<std::int64_t>(onnx_stage::block_rows);
    for (std::int64_t first = 0; first < rows || first == 0; first += block_rows) {
      const auto count = std::min(block_rows, rows - first);
      for (const auto value : step.row_inputs) load_block(value, first, count);
      for (std::size_t i = 0; i < step.nodes.size(); ++i) {
        const auto& node = step.nodes[i];
        if (node.runs == planned_node::mode::sum) {
          with_inputs(node, [&](const onnx_call& call) { sums[i].add(call); });
        } else {
          compute(node, blocks_);
          for (const auto value : node.outputs) check_rows(value, blocks_[value], count);
        }
        for (const auto value : node.blocks_kept) keep_block(value, first, rows);
        for (const auto value : node.blocks_freed) blocks_[value] = {};
      }
    }
    for (const auto value : step.row_inputs) blocks_[value] = {};
    for (std::size_t i = 0; i < step.nodes.size(); ++i) {
      if (step.nodes[i].runs != planned_node::mode::sum) continue;
      const auto value = step.nodes[i].outputs.front();
      if (const auto smallest = sums[i].smallest_cell()) {
        result_.small_cells.emplace(plan_.names[value], *smallest);
        result_.small_cell_positions.emplace(plan_.names[value], sums[i].smallest_position());
      }
      if (with_counts_) result_.cell_counts.emplace(plan_.names[value], sums[i].counts());
      owned_[value] = std::move(sums[i]).take();
    }
  }

  void check_rows(std::size_t value, const onnx_tensor& tensor, std::int64_t rows) const {
    if (!tensor.shape.empty() && tensor.shape.front() == rows) return;
    reject(value, "does not have the rows of the values that it is used with");
  }

  void load_block(std::size_t value, std::int64_t first, std::int64_t count) {
    onnx_tensor& block = blocks_[value];
    block.shape.front() = count;
    const auto width = static_cast<std::int64_t>(layout_around(block.shape, 0).inner);
    const auto copy = [&](const auto& all, auto& to) {
      to.resize(static_cast<std::size_t>(count * width));
      copy_with_prefetch(std::span(all).subspan(static_cast<std::size_t>(first * width)),
                         std::span(to));
    };
    visit_elements(copy, whole(value), block);
  }

  void keep_block(std::size_t value, std::int64_t first, std::int64_t rows) {
    const onnx_tensor& block = blocks_[value];
    onnx_tensor& all = owned_[value];
    onnx_shape shape = block.shape;
    shape.front() = rows;
    if (first == 0) all = {.shape = shape, .whole = block.whole, .exact = block.exact};
    if (shape != all.shape || block.element() != all.element()) {
      reject(value, "changes its shape or type between blocks of rows");
    }
    const auto append = [&](const auto& in, auto& to) {
      to.reserve(numbers_in(shape));
      to.insert(to.end(), in.begin(), in.end());
    };
    visit_elements(append, block, all);
  }

  const stage_plan& plan_;
  std::size_t count_max_;
  bool with_counts_;
  std::vector<const onnx_tensor*> given_;  ///< By value: the caller's inputs.
  std::vector<onnx_tensor> owned_;         ///< By value: whole results.
  std::vector<onnx_tensor> blocks_;        ///< By value: the current rows of a pass.
  std::vector<const onnx_tensor*> arguments_;
  stage_result result_;
};

}  // namespace

struct onnx_stage::plan {
  stage_plan order;
  std::size_t count_max;
  std::vector<std::string> input_names{};
};

onnx_stage::onnx_stage(std::vector<onnx_node> nodes, const stage_options& options) {
  plan made{plan_stage(std::move(nodes), options), options.count_max};
  for (const auto value : made.order.inputs) made.input_names.push_back(made.order.names[value]);
  plan_ = std::make_shared<const plan>(std::move(made));
}

const std::vector<std::string>& onnx_stage::inputs() const {
  return plan_->input_names;
}

stage_result onnx_stage::run(const std::map<std::string, const onnx_tensor*>& inputs,
                             bool with_counts) const {
  return stage_run(plan_->order, plan_->count_max, with_counts).run(inputs);
}

bool is_built_in(const onnx_node& node) {
  return built_in_operator(node).has_value();
}

}  // namespace starling::optimizers
