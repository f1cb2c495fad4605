#include "optimizers/onnx/backend/onnx_model.hpp"

#include <algorithm>
#include "optimizers/onnx/format/onnx_hash.hpp"
#include "optimizers/onnx/operators/onnx_runner.hpp"

namespace starling::optimizers {

namespace {

struct evaluator_error : std::runtime_error {
  using runtime_error::runtime_error;
};

auto in_evaluator(const auto& work) try { return work(); } catch (const std::runtime_error& why) {
  throw evaluator_error(why.what());
}

/// skl2onnx gives a classifier's label first, and then its probabilities, perhaps in a map. Puts
/// the tensor of those first, and returns whether it has yet to become an output of the graph.
bool put_probabilities_first(onnx_file& file) {
  const bool names_classes = std::ranges::any_of(file.nodes, [](const auto& node) {
    return node.domain == "ai.onnx.ml" &&
           (node.operation.ends_with("Classifier") || node.operation == "ZipMap");
  });
  if (!names_classes || file.outputs.size() != 2 || !file.outputs[0].ends_with("label"))
    return false;
  std::swap(file.outputs[0], file.outputs[1]);
  for (const auto& node : file.nodes) {
    if (node.operation != "ZipMap" || node.outputs[0] != file.outputs[0] || node.inputs.empty())
      continue;
    file.outputs[0] = node.inputs[0];
    return true;
  }
  return false;
}

onnx_model on_onnx_runtime(onnx_file file, const std::filesystem::path& path) {
  file.constants.clear();
  if (std::ranges::any_of(file.nodes, [](const auto& node) { return node.outputs.empty(); }))
    throw std::runtime_error("an operator has no output");
  const bool adds_output = put_probabilities_first(file);
  auto run = open_with_onnx_runtime(path, file, adds_output);
  return {std::make_shared<const onnx_file>(std::move(file)), std::move(run)};
}

}  // namespace

void open_onnx_model(std::string_view bytes, const std::filesystem::path& path,
                     const onnx_data_reader& external, const std::function<void(onnx_model)>& use) {
  std::string rejection;
  try {
    auto file = in_evaluator([&] { return read_onnx(bytes, external); });
    if (contradicts_its_hash(file)) throw altered_onnx_file();
    if (!path.empty() && prefers_onnx_runtime()) return use(on_onnx_runtime(std::move(file), path));

    const auto runner =
        in_evaluator([&] { return std::make_shared<const onnx_runner>(std::move(file)); });
    const auto run = [runner](std::map<std::string, onnx_tensor> inputs) {
      return in_evaluator([&] { return std::move(runner->run(std::move(inputs)).front()); });
    };
    return use({{runner, &runner->file()}, run});
  } catch (const evaluator_error& why) {
    if (path.empty()) throw;
    rejection = why.what();
  }
  auto outline = read_onnx_outline(bytes, external);
  if (outline.notes.contains("starling_hash"))
    throw std::runtime_error(rejection);  // An export needs no other evaluator.
  onnx_model model;
  try {
    model = on_onnx_runtime(std::move(outline), path);
  } catch (const std::runtime_error& why) {
    throw std::runtime_error(rejection + "; " + why.what());
  }
  use(std::move(model));
}

}  // namespace starling::optimizers
