#include "optimizers/programs/analysis/inlining.hpp"

#include <map>
#include <set>

#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

/// The new names of the values that a graph can use.
struct renaming {
  const renaming* outer = nullptr;
  std::map<std::string, std::string> names{};

  [[nodiscard]] std::vector<std::string> of(const std::vector<std::string>& used,
                                            const node& user) const {
    std::vector<std::string> renamed;
    for (const auto& name : used) {
      const auto* scope = this;
      while (scope != nullptr && !scope->names.contains(name)) scope = scope->outer;
      if (scope == nullptr)
        throw program_error(fault::malformed,
                            describe(user) + " uses the value \"" +
                                messages::printable(name.substr(0, name_bytes_max)) +
                                "\", which is not defined before it");
      renamed.push_back(scope->names.at(name));
    }
    return renamed;
  }
};

/// About the memory that a copy of the node takes, without the nodes of its subgraphs.
std::size_t copied_bytes(const node& from) {
  const auto of_names = [](std::size_t count) { return count * 2 * name_bytes_max; };
  auto bytes = from.operation.size() + from.domain.size() + from.source.size() +
               of_names(from.inputs.size() + from.outputs.size());
  for (const auto& [name, held] : from.attributes) {
    bytes += sizeof held + name.size() + held.text.size() +
             8 * (held.wholes.size() + held.tensor.size() + held.tensor.shape.size());
    for (const auto& text : held.texts) bytes += sizeof(std::string) + text.size();
    for (const auto& inner : held.graph)
      bytes += of_names(inner.inputs.size() + inner.outputs.size());
  }
  return bytes;
}

class inliner {
 public:
  inliner(const program_file& file, std::set<std::string>& taken) : taken_(&taken) {
    for (const auto& function : file.functions)
      if (!functions_.emplace(std::pair{function.domain, function.name}, &function).second)
        throw program_error(fault::malformed, "the file defines the function \"" +
                                                  messages::printable(function.name) + "\" twice");
  }

  void append(const std::vector<node>& nodes, renaming& scope, std::size_t depth,
              std::vector<node>& to) {
    for (const auto& each : nodes) {
      count(each, depth);
      const auto function = functions_.find({each.domain, each.operation});
      if (function == functions_.end())
        to.push_back(renamed(each, scope, depth));
      else
        append_call(each, *function->second, scope, depth, to);
    }
  }

 private:
  void count(const node& next, std::size_t depth) {
    bytes_ += copied_bytes(next);
    // A part adds a function for each stage around what its modules nest.
    if (++nodes_ > nodes_max || bytes_ > 2 * file_bytes_max || depth > nesting_max + 1)
      throw program_error(fault::malformed,
                          describe(next) +
                              ": with its functions inlined, a program may have at most " +
                              std::to_string(nodes_max) + " nodes and 128 MiB, nested " +
                              std::to_string(nesting_max) + " deep");
  }

  std::vector<std::string> define(const std::vector<std::string>& names, renaming& scope,
                                  const node& producer) {
    std::vector<std::string> defined;
    for (const auto& name : names) {
      if (name.empty() || name.size() > name_bytes_max || scope.names.contains(name))
        throw program_error(fault::malformed, describe(producer) +
                                                  ": each result needs a new name of 1 to " +
                                                  std::to_string(name_bytes_max) + " bytes");
      auto unique = name;
      while (!taken_->insert(unique).second)
        unique = name + '.' + std::to_string(taken_->size() + renamed_++);
      defined.push_back(scope.names[name] = unique);
    }
    return defined;
  }

  node renamed(const node& from, renaming& scope, std::size_t depth) {
    auto copy = from;
    copy.inputs = scope.of(from.inputs, from);
    for (auto& entry : copy.attributes) {
      for (auto& subgraph : entry.second.graph) {
        renaming inner{&scope};
        subgraph.inputs = define(subgraph.inputs, inner, from);
        std::vector<node> nodes;
        append(subgraph.nodes, inner, depth + 1, nodes);
        subgraph.nodes = std::move(nodes);
        subgraph.outputs = inner.of(subgraph.outputs, from);
      }
    }
    copy.outputs = define(from.outputs, scope, from);
    return copy;
  }

  void append_call(const node& call, const body& function, renaming& scope, std::size_t depth,
                   std::vector<node>& to) {
    if (call.inputs.size() != function.inputs.size() ||
        call.outputs.size() != function.outputs.size() || !call.attributes.empty())
      throw program_error(fault::malformed, describe(call) + " does not fit its function");
    renaming inner;
    const auto arguments = scope.of(call.inputs, call);
    for (std::size_t i = 0; i < arguments.size(); ++i)
      inner.names[function.inputs[i]] = arguments[i];
    append(function.nodes, inner, depth + 1, to);
    const auto results = inner.of(function.outputs, call);
    for (std::size_t i = 0; i < results.size(); ++i) scope.names[call.outputs[i]] = results[i];
  }

  std::map<std::pair<std::string, std::string>, const body*> functions_;
  std::set<std::string>* taken_;
  std::size_t nodes_ = 0;
  std::size_t bytes_ = 0;
  std::size_t renamed_ = 0;
};

}  // namespace

std::vector<node> inlined(const std::vector<node>& nodes, const program_file& file,
                          std::set<std::string>& taken) {
  std::vector<node> flat;
  renaming scope;
  inliner(file, taken).append(nodes, scope, 0, flat);
  return flat;
}

}  // namespace starling::programs
