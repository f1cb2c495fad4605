#include "optimizers/onnx/format/onnx_hash.hpp"

#include <span>

#include "messages/types/content_hash.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"

namespace starling::optimizers {

namespace {

constexpr const char* onnx_hash_key = "starling_hash";

std::string hash_of_onnx(const onnx_file& file) {
  messages::content_hash hash;
  const auto add = [&hash](const auto&... lists) {
    ((hash.add(lists.size()), hash.add(std::as_bytes(std::span(lists)))), ...);
  };
  const auto add_names = [&](const std::vector<std::string>& names) {
    hash.add(names.size());
    for (const auto& name : names) add(name);
  };
  hash.add(static_cast<std::uint64_t>(file.version));
  for (const auto& node : file.nodes) {
    add(node.operation);
    add_names(node.inputs);
    add_names(node.outputs);
    for (const auto& [name, value] : node.attributes) {
      add(name, std::span(&value.real, 1), std::span(&value.whole, 1), value.wholes, value.text);
      add(value.tensor.shape, value.tensor.numbers, value.tensor.wholes);
    }
  }
  for (const auto& [name, value] : file.constants) {
    add(name, value.shape, value.numbers, value.wholes);
  }
  for (const auto& input : file.inputs) add(input.name, input.shape, std::span(&input.whole, 1));
  add_names(file.outputs);
  for (const auto& [key, value] : file.notes) {
    if (key != onnx_hash_key) add(key, value);
  }
  return hash.hex();
}

}  // namespace

std::string with_onnx_hash(std::string bytes) {
  append_onnx_metadata(bytes, onnx_hash_key, hash_of_onnx(read_onnx(bytes)));
  return bytes;
}

bool contradicts_its_hash(const onnx_file& file) {
  const auto stored = file.notes.find(onnx_hash_key);
  return stored != file.notes.end() && stored->second != hash_of_onnx(file);
}

}  // namespace starling::optimizers
