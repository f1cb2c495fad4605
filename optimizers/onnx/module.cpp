#include "optimizers/onnx/format/external_data.hpp"
#include "optimizers/onnx/onnx_embedder.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "optimizers/onnx/onnx_import.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

void register_onnx(registry& into) {
  into.onnx_embedder = onnx_embedder;
  into.read_onnx_model = read_onnx_model;
  into.to_onnx = to_onnx;
  into.external_data_files = external_data_files;
}

}  // namespace starling::optimizers
