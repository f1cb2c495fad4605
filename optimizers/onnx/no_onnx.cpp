// Replaces the other sources of this folder in a build with STARLING_ONNX=OFF.

#include <stdexcept>

#include "optimizers/onnx/format/external_data.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"
#include "optimizers/onnx/onnx_embedder.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "optimizers/onnx/onnx_import.hpp"
#include "optimizers/vectors/text/sentence_model.hpp"

namespace starling::optimizers {

namespace {

constexpr const char* onnx_left_out =
    "this build has no ONNX support; configure it with -DSTARLING_ONNX=ON";

}  // namespace

messages::result<std::string, std::string> to_onnx(const trained_model& /*model*/,
                                                   const std::string& /*site*/) {
  return messages::failure{std::string(onnx_left_out)};
}

messages::result<trained_model, std::string> read_onnx_model(const std::filesystem::path& path) {
  return messages::failure{path.string() + ": " + onnx_left_out};
}

std::vector<std::filesystem::path> external_data_files(const std::filesystem::path& /*model*/) {
  return {};
}

embedder_factory onnx_embedder(std::filesystem::path file) {
  return [file = std::move(file)](const layer_shape& /*inputs*/) -> std::unique_ptr<const layer> {
    throw std::runtime_error(file.string() + ": " + onnx_left_out);
  };
}

messages::result<std::shared_ptr<const text_embedder>, std::string> load_sentence_model(
    const std::filesystem::path& path) {
  return messages::failure{path.string() + ": " + onnx_left_out};
}

// A program whose model derives from `onnx_form` calls these, and must still link.

std::string onnx_graph::add(const std::string& /*operation*/,
                            const std::vector<std::string>& /*inputs*/,
                            const attributes& /*with*/) {
  throw std::runtime_error(onnx_left_out);
}

std::string onnx_graph::constant(const sizes& /*shape*/, std::span<const float> /*values*/) {
  throw std::runtime_error(onnx_left_out);
}

std::string onnx_graph::constant(const sizes& /*values*/) {
  throw std::runtime_error(onnx_left_out);
}

}  // namespace starling::optimizers
