#include "optimizers/onnx/operators/onnx_runner.hpp"
#include "optimizers/onnx/operators/signatures.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace starling::optimizers {

onnx_runner::onnx_runner(onnx_file file) : file_(std::move(file)) {
  std::set<std::string> unknown;
  for (const auto& node : file_.nodes) {
    if (!node.domain.empty() || (find_operation(node.operation) == nullptr &&
                                 find_multi_operation(node.operation) == nullptr)) {
      unknown.insert(node.operation);
    } else {
      check_onnx_signature(node);
    }
    if (node.outputs.empty()) throw std::runtime_error("an operator has no output");
  }
  shortcuts_ = take_shortcuts(file_);
  if (unknown.empty()) return;
  std::string names;
  for (const auto& name : unknown) names += (names.empty() ? "" : ", ") + name;
  throw std::runtime_error("it has operators that are not known here: " + names);
}

std::vector<onnx_tensor> onnx_runner::run(std::map<std::string, onnx_tensor> inputs) const {
  const auto find = [&](const std::string& name) -> const onnx_tensor* {
    if (name.empty()) return nullptr;
    const auto computed = inputs.find(name);
    if (computed != inputs.end()) return &computed->second;
    const auto constant = file_.constants.find(name);
    if (constant != file_.constants.end()) return &constant->second;
    throw std::runtime_error("no graph node produces '" + name + "'");
  };
  // A value is freed after its last use, so that the next ones reuse memory that is in the cache.
  std::unordered_map<std::string_view, std::size_t> uses_left;
  for (const auto& name : file_.outputs) ++uses_left[name];
  for (const auto& node : file_.nodes) {
    for (const auto& name : node.inputs) ++uses_left[name];
  }
  for (const auto& node : file_.nodes) {
    std::vector<const onnx_tensor*> given;
    for (const auto& name : node.inputs) given.push_back(find(name));
    const onnx_call call{node, given, file_.version, true};
    if (const auto& shortcut = shortcuts_[static_cast<std::size_t>(&node - file_.nodes.data())]) {
      inputs.insert_or_assign(node.outputs.front(), shortcut(call));
    } else if (const auto single = find_operation(node.operation)) {
      inputs.insert_or_assign(node.outputs.front(), single(call));
    } else {
      auto made = find_multi_operation(node.operation)(call);
      for (std::size_t i = 0; i < std::min(made.size(), node.outputs.size()); ++i) {
        inputs.insert_or_assign(node.outputs[i], std::move(made[i]));
      }
    }
    for (const auto& name : node.inputs) {
      if (--uses_left[name] == 0) inputs.erase(name);
    }
  }
  std::vector<onnx_tensor> out;
  for (const auto& name : file_.outputs) {
    if (name.empty()) throw std::runtime_error("an output has no name");
    out.push_back(*find(name));
  }
  return out;
}

}  // namespace starling::optimizers
