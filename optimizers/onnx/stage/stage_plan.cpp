#include "optimizers/onnx/stage/stage_plan.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/stage/row_sum.hpp"
#include "optimizers/onnx/stage/statistics.hpp"
#include "optimizers/onnx/stage/withholding.hpp"

namespace starling::optimizers {

namespace {

std::vector<onnx_tensor> only_result(onnx_tensor result) {
  std::vector<onnx_tensor> out;
  out.push_back(std::move(result));
  return out;
}

std::vector<onnx_tensor> sum_of_one_block(const onnx_call& call) {
  row_sum sum(0);
  sum.add(call);
  return only_result(std::move(sum).take());
}

/// Rewrites Cross(x, x * w) over rows as Cross(x, x, w). This Hessian of a linear model is most of
/// its work, and in that form it needs no x * w and only one triangle.
void fuse_row_weights(std::vector<onnx_node>& nodes, const stage_options& options) {
  const auto is_fusable = [&](const onnx_node& node, const char* domain, const char* operation) {
    const auto has_rows = [&](const auto& name) { return options.row_values.contains(name); };
    return node.domain == domain && node.operation == operation && node.inputs.size() == 2 &&
           node.outputs.size() == 1 && std::ranges::all_of(node.inputs, has_rows) &&
           !(options.find_operator && options.find_operator(node));
  };
  std::map<std::string, const onnx_node*> products;
  for (auto& node : nodes) {
    if (is_fusable(node, "", "Mul")) products.emplace(node.outputs[0], &node);
    if (!is_fusable(node, "starling", "Cross")) continue;
    const auto product = products.find(node.inputs[1]);
    if (product == products.end()) continue;
    const auto& factors = product->second->inputs;
    const std::string x = node.inputs[0];
    if (factors[0] == x || factors[1] == x) node.inputs = {x, x, factors[factors[0] == x ? 1 : 0]};
  }
}

std::vector<onnx_node> needed_nodes(std::vector<onnx_node> nodes,
                                    const std::vector<std::string>& outputs) {
  std::set<std::string> needed(outputs.begin(), outputs.end());
  std::vector<onnx_node> out;
  for (auto node = nodes.rbegin(); node != nodes.rend(); ++node) {
    const auto is_needed = [&](const auto& name) { return !name.empty() && needed.contains(name); };
    if (std::ranges::none_of(node->outputs, is_needed)) continue;
    needed.insert(node->inputs.begin(), node->inputs.end());
    out.push_back(std::move(*node));
  }
  std::ranges::reverse(out);
  return out;
}

/// Gives each node a phase: even for nodes on whole values, odd for the passes between them.
class stage_planner {
 public:
  explicit stage_planner(const stage_options& options) : options_(options) {}

  void add(onnx_node node) {
    planned_node next{std::move(node)};
    for (const auto& name : next.node.inputs) next.inputs.push_back(read_value(name));
    for (const auto& name : next.node.outputs) {
      if (numbers_.contains(name)) {
        throw std::runtime_error("'" + name + "' is computed twice, or after its use");
      }
      next.outputs.push_back(name.empty() ? absent_value : new_value(name));
    }
    resolve(next);
    const bool in_pass = next.runs != planned_node::mode::whole;
    std::size_t phase = 0;
    for (const auto value : next.inputs) {
      if (value != absent_value) phase = std::max(phase, ready_[value]);
    }
    if ((phase % 2 == 1) != in_pass) ++phase;
    for (const auto value : next.outputs) {
      if (value == absent_value) continue;
      ready_[value] = next.runs == planned_node::mode::sum ? phase + 1 : phase;
    }
    const auto anchor = in_pass ? connect_rows(next) : absent_value;
    nodes_.push_back({std::move(next), phase, anchor});
  }

  stage_plan finish() && {
    for (const auto& name : std::set(options_.outputs.begin(), options_.outputs.end())) {
      if (name.empty()) throw std::runtime_error("an output has no name");
      plan_.outputs.push_back(read_value(name));
    }
    std::map<std::pair<std::size_t, std::size_t>, planned_step> steps;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      auto& one = nodes_[i];
      const auto position = one.anchor == absent_value ? i : table_of(one.anchor);
      steps[{one.phase, position}].nodes.push_back(std::move(one.node));
    }
    for (auto& entry : steps) plan_.steps.push_back(std::move(entry.second));
    std::vector<bool> needed_later(plan_.names.size());
    for (const auto value : plan_.outputs) needed_later[value] = true;
    for (auto step = plan_.steps.rbegin(); step != plan_.steps.rend(); ++step) {
      plan_lifetimes(*step, needed_later);
    }
    return std::move(plan_);
  }

 private:
  struct phased_node {
    planned_node node;
    std::size_t phase;
    std::size_t anchor;  ///< In a pass: one of its values with the row axis.
  };

  std::size_t new_value(const std::string& name) {
    const std::size_t value = plan_.names.size();
    numbers_.emplace(name, value);
    plan_.names.push_back(name);
    plan_.has_rows.push_back(options_.row_values.contains(name));
    ready_.push_back(0);
    parents_.push_back(value);
    return value;
  }

  std::size_t read_value(const std::string& name) {
    if (name.empty()) return absent_value;
    if (!numbers_.contains(name)) plan_.inputs.push_back(new_value(name));
    return numbers_.at(name);
  }

  [[nodiscard]] bool has_rows(std::size_t value) const {
    return value != absent_value && plan_.has_rows[value];
  }

  void resolve(planned_node& next) const {
    auto found = options_.find_operator ? options_.find_operator(next.node) : std::nullopt;
    const bool is_sum = !found && row_sum::accepts(next.node);
    if (!found) found = built_in_operator(next.node);
    if (!found || !found->compute) {
      throw std::runtime_error("the evaluator has no operator " + next.node.operation);
    }
    next.compute = std::move(found->compute);
    const auto rows = [this](std::size_t value) { return has_rows(value); };
    if (std::ranges::none_of(next.inputs, rows)) return;
    if (found->row_wise && std::ranges::all_of(next.outputs, rows)) {
      next.runs = planned_node::mode::row_wise;
    } else if (is_sum) {
      if (next.outputs.size() != 1) throw std::runtime_error("a sum has one output");
      next.runs = planned_node::mode::sum;
    }
  }

  std::size_t table_of(std::size_t value) {
    while (parents_[value] != value) value = parents_[value] = parents_[parents_[value]];
    return value;
  }

  /// Joins the node's values with the row axis into one set, and returns one of them.
  std::size_t connect_rows(const planned_node& node) {
    std::size_t anchor = absent_value;
    for (const auto* values : {&node.inputs, &node.outputs}) {
      for (const auto value : *values) {
        if (!has_rows(value)) continue;
        if (anchor == absent_value) anchor = table_of(value);
        parents_[table_of(value)] = anchor;
      }
    }
    return anchor;
  }

  /// Steps come last to first. `needed_later` gains the whole values that this one reads.
  void plan_lifetimes(planned_step& step, std::vector<bool>& needed_later) const {
    std::set<std::size_t> read;  // by the nodes after the current one, and not made by them
    for (auto node = step.nodes.rbegin(); node != step.nodes.rend(); ++node) {
      const bool row_wise = node->runs == planned_node::mode::row_wise;
      for (const auto value : node->outputs) {
        if (value == absent_value) continue;
        if (row_wise && needed_later[value]) node->blocks_kept.push_back(value);
        if (read.erase(value) == 0 && row_wise) node->blocks_freed.push_back(value);
        if (!row_wise && !needed_later[value]) step.freed.push_back(value);
      }
      for (const auto value : node->inputs) {
        if (value == absent_value || !read.insert(value).second) continue;
        if (has_rows(value)) node->blocks_freed.push_back(value);
      }
    }
    for (const auto value : read) {
      if (step.nodes[0].runs != planned_node::mode::whole && has_rows(value)) {
        step.row_inputs.push_back(value);
      }
      if (!needed_later[value]) step.freed.push_back(value);
      needed_later[value] = true;
    }
    for (auto& node : step.nodes) {  // the next block reuses the memory of the inputs' blocks
      std::erase_if(node.blocks_freed, [&](std::size_t value) { return read.contains(value); });
    }
  }

  const stage_options& options_;
  stage_plan plan_;
  std::map<std::string, std::size_t> numbers_;
  std::vector<std::size_t> ready_;    ///< By value: the first phase that can read it.
  std::vector<std::size_t> parents_;  ///< By value: disjoint sets of those with the same rows.
  std::vector<phased_node> nodes_;
};

}  // namespace

std::optional<custom_operator> built_in_operator(const onnx_node& node) {
  const auto& name = node.operation;
  if (node.domain.empty()) {
    if (const auto several = find_multi_operation(name)) return custom_operator{several, true};
    const auto single = find_operation(name);
    if (single == nullptr) return std::nullopt;
    return custom_operator{[single](const onnx_call& c) { return only_result(single(c)); }, true};
  }
  if (node.domain != "starling") return std::nullopt;
  if (row_sum::accepts(node)) return custom_operator{sum_of_one_block};
  if (name == "RiskSums") return custom_operator{risk_sums_operation};
  if (name == "Concordance") return custom_operator{concordance_operation};
  if (name == "Coarsen") return custom_operator{coarsen_operation};
  if (name == "SmallCells") return custom_operator{small_cells_operation};
  if (name == "SmallGroups") return custom_operator{small_groups_operation};
  if (name == "Solve") return custom_operator{solve_operation};
  if (name == "Eigh") return custom_operator{eigh_operation};
  return std::nullopt;
}

stage_plan plan_stage(std::vector<onnx_node> nodes, const stage_options& options) {
  fuse_row_weights(nodes, options);
  stage_planner planner(options);
  for (auto& node : needed_nodes(std::move(nodes), options.outputs)) planner.add(std::move(node));
  return std::move(planner).finish();
}

}  // namespace starling::optimizers
