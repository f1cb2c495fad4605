#include "optimizers/programs/analysis/validation.hpp"

#include <set>

#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

[[noreturn]] void reject_malformed(const node& which, const std::string& reason) {
  throw program_error(fault::malformed, describe(which) + ": " + reason);
}

void validate_branches(const node& choice) {
  for (const char* name : {"then_branch", "else_branch"}) {
    const auto& branch = graph_of(choice, name);
    if (choice.inputs.size() != 1 || choice.attributes.size() != 2 || !branch.inputs.empty() ||
        branch.outputs.size() != choice.outputs.size())
      reject_malformed(choice, "it takes a condition, and both branches return all its results");
    for_each_node(branch.nodes, [](const node& inner) {
      const auto* signature = known_operators().find(inner);
      if (is_standard(inner, "Loop") || (signature != nullptr && !signature->pure))
        reject_malformed(inner, "a branch holds only pure operators; use gate to send or not");
    });
  }
}

void validate_loop(const node& loop) {
  const auto& step = graph_of(loop, "body");
  const auto carried = loop.outputs.size();
  if (loop.attributes.size() != 1 || loop.inputs.size() != carried + 2 ||
      step.inputs.size() != carried + 2 || step.outputs.size() != carried + 1)
    reject_malformed(loop, "it takes a bound, a condition and the values that it carries");
}

void validate_operator(const node& which) {
  if (known_operators().find(which) == nullptr) result_types({which, {}, {}});  // names the domain
  for (const auto& entry : which.attributes)
    if (!entry.second.graph.empty()) reject_malformed(which, "only Loop and If have subgraphs");
  const char* rule = " must have 1 to 200 letters, digits, _, - and .";
  if (slot_role(which) && !is_identifier(text_of(which, "slot")))
    reject_malformed(which, std::string("the name of a slot") + rule);
  for (const char* name : {"place", "to", "from"})
    if (!which.domain.empty() && which.attributes.contains(name) &&
        !is_identifier(text_of(which, name)))
      reject_malformed(which, std::string("the name of a place") + rule);
  for (const auto& column : texts_of(which, "columns"))
    if (column.empty() || column.size() > name_bytes_max)
      reject_malformed(which, "the name of a column must have 1 to 200 bytes");
}

class graph_validator {
 public:
  void check(const std::vector<node>& nodes, bool is_nested) {
    for (const auto& each : nodes) {
      if (++nodes_ > nodes_max || each.inputs.size() > node_inputs_max)
        reject_malformed(each, "a program may have at most " + std::to_string(nodes_max) +
                                   " nodes, each with at most " + std::to_string(node_inputs_max) +
                                   " inputs");
      require_visible(each.inputs, each);
      if (is_standard(each, "Loop"))
        validate_loop(each);
      else if (is_standard(each, "If"))
        validate_branches(each);
      else
        validate_operator(each);
      if (is_starling(each, "Output")) check_output(each, is_nested);
      for (const auto& entry : each.attributes)
        for (const auto& subgraph : entry.second.graph) check_subgraph(subgraph, each);
      define(each.outputs, each);
    }
  }

 private:
  void require_visible(const std::vector<std::string>& names, const node& user) const {
    for (const auto& name : names)
      if (!visible_.contains(name))
        reject_malformed(user, "the value \"" + messages::printable(name) + "\" is not defined");
  }

  void define(const std::vector<std::string>& names, const node& producer) {
    for (const auto& name : names) {
      if (name.empty() || !defined_.insert(name).second)
        reject_malformed(producer, "\"" + messages::printable(name) + "\" is not a new name");
      visible_.insert(name);
    }
  }

  void check_output(const node& output, bool is_nested) {
    if (is_nested) reject_malformed(output, "an output cannot be within a loop; carry it out");
    if (!outputs_.insert(text_of(output, "name")).second)
      reject_malformed(output, "another output has this name");
  }

  void check_subgraph(const body& subgraph, const node& owner) {
    define(subgraph.inputs, owner);
    check(subgraph.nodes, true);
    require_visible(subgraph.outputs, owner);
    for (const auto& name : subgraph.inputs) visible_.erase(name);
    for (const auto& each : subgraph.nodes)
      for (const auto& name : each.outputs) visible_.erase(name);
  }

  std::set<std::string> defined_;
  std::set<std::string> visible_;
  std::set<std::string> outputs_;
  std::size_t nodes_ = 0;
};

}  // namespace

void validate(const std::vector<node>& nodes) {
  graph_validator().check(nodes, false);
}

void validate_header(const program_file& file) {
  if (file.version != standard_version)
    throw program_error(fault::malformed, "the file uses version " + std::to_string(file.version) +
                                              " of ONNX's operators; a program uses version " +
                                              std::to_string(standard_version));
  if (!file.constants.empty() || !file.inputs.empty())
    throw program_error(fault::malformed,
                        "the file has graph inputs or initializers, as a model has; a program "
                        "reads slots and has Constant nodes");
}

std::optional<role> slot_role(const node& user) {
  if (is_starling(user, "Combine") ||
      (is_starling(user, "Receive") && user.attributes.contains("slot")))
    return role::aggregator;
  return role_of(user);
}

std::map<std::string, role> slots_of(const std::vector<node>& nodes) {
  std::map<std::string, role> slots;
  for_each_node(nodes, [&slots](const node& each) {
    const auto kind = slot_role(each);
    if (!kind) return;
    const auto earlier = slots.emplace(text_of(each, "slot"), *kind).first->second;
    if (earlier != *kind)
      throw program_error(fault::wrong_role, describe(each) + " uses the slot in the role " +
                                                 to_string(*kind) + ", and an earlier call in " +
                                                 "the role " + to_string(earlier));
  });
  return slots;
}

}  // namespace starling::programs
