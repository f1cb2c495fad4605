#include "optimizers/programs/analysis/types.hpp"

#include "optimizers/programs/analysis/row_path.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

class type_inference {
 public:
  explicit type_inference(const std::vector<node>& whole) : whole_(&whole) {}

  void infer(const std::vector<node>& nodes) {
    for (const auto& each : nodes) {
      typed_call call{each, types_of(each.inputs), {}};
      for (const auto& name : each.inputs) {
        const auto constant = constants_.find(name);
        call.constants.push_back(constant == constants_.end() ? nullptr : constant->second);
      }
      if (is_standard(each, "Loop"))
        assign(each.outputs, loop_results(call));
      else if (is_standard(each, "If"))
        assign(each.outputs, branch_results(call));
      else
        assign(each.outputs, operator_results(call));
      if (is_standard(each, "Constant"))
        constants_[each.outputs.front()] = &each.attributes.at("value").tensor;
    }
  }

  type_table take() { return std::move(types_); }

 private:
  [[nodiscard]] std::vector<tensor_type> types_of(const std::vector<std::string>& names) const {
    std::vector<tensor_type> types;
    for (const auto& name : names) types.push_back(types_.at(name));
    return types;
  }

  void assign(const std::vector<std::string>& names, const std::vector<tensor_type>& types) {
    for (std::size_t i = 0; i < names.size(); ++i) types_[names[i]] = types.at(i);
  }

  [[nodiscard]] std::vector<tensor_type> operator_results(const typed_call& call) const {
    try {
      return result_types(call);
    } catch (const program_error& error) {
      if (error.kind() != fault::leak) throw;
      const auto path = path_text(row_path_through(call.call, *whole_, types_));
      throw program_error(fault::leak, error.what() + (". Its path:" + path));
    }
  }

  std::vector<tensor_type> loop_results(const typed_call& call) {
    const auto* bound = call.constants[0];
    if (bound == nullptr || call.inputs[0] != tensor_type{element::int64} || bound->wholes[0] < 1 ||
        bound->wholes[0] > iterations_max)
      call.reject("its bound must be a constant from 1 to " + std::to_string(iterations_max));
    const auto* start = call.constants[1];
    if (start == nullptr || call.inputs[1] != tensor_type{element::boolean} ||
        start->wholes[0] == 0)
      call.reject("its first condition must be the constant true");

    const auto& step = graph_of(call.call, "body");
    assign(step.inputs, call.inputs);
    infer(step.nodes);
    const auto next = types_of(step.outputs);
    if (next[0] != call.inputs[1])
      call.reject("its condition must be one boolean, not " + to_string(next[0]));
    for (std::size_t i = 1; i < next.size(); ++i)
      if (next[i] != call.inputs[i + 1])
        call.reject("carried value " + std::to_string(i) + " starts as " +
                    to_string(call.inputs[i + 1]) + " and becomes " + to_string(next[i]));
    return {next.begin() + 1, next.end()};
  }

  std::vector<tensor_type> branch_results(const typed_call& call) {
    if (call.inputs[0] != tensor_type{element::boolean})
      call.reject("its condition must be one boolean; where chooses for each number");
    const auto& then = graph_of(call.call, "then_branch");
    const auto& otherwise = graph_of(call.call, "else_branch");
    infer(then.nodes);
    infer(otherwise.nodes);
    if (types_of(then.outputs) != types_of(otherwise.outputs))
      call.reject("its branches return different types");
    return types_of(then.outputs);
  }

  const std::vector<node>* whole_;
  type_table types_;
  std::map<std::string, const tensor*> constants_;
};

void visit_repeated(const std::vector<node>& nodes, double times,
                    const std::map<std::string, std::int64_t>& bounds,
                    const std::function<void(const node&, double)>& visit) {
  for (const auto& each : nodes) {
    const auto bound = is_standard(each, "Loop") ? bounds.at(each.inputs.front()) : 1;
    const auto inner_times = times * static_cast<double>(bound);
    visit(each, inner_times);
    for (const auto& entry : each.attributes)
      for (const auto& inner : entry.second.graph)
        visit_repeated(inner.nodes, inner_times, bounds, visit);
  }
}

}  // namespace

type_table infer_types(const std::vector<node>& nodes) {
  type_inference inference(nodes);
  inference.infer(nodes);
  return inference.take();
}

std::map<std::string, std::int64_t> loop_bounds(const std::vector<node>& nodes) {
  std::map<std::string, const node*> constants;
  std::map<std::string, std::int64_t> bounds;
  for_each_node(nodes, [&](const node& each) {
    if (is_standard(each, "Constant")) constants[each.outputs.front()] = &each;
    if (!is_standard(each, "Loop")) return;
    const auto& name = each.inputs.front();
    bounds[name] = constants.at(name)->attributes.at("value").tensor.wholes.front();
  });
  return bounds;
}

void for_each_repeated(const std::vector<node>& nodes,
                       const std::function<void(const node&, double times)>& visit) {
  visit_repeated(nodes, 1, loop_bounds(nodes), visit);
}

}  // namespace starling::programs
