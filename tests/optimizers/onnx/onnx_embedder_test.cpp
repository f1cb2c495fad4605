#include "optimizers/onnx/onnx_embedder.hpp"

#include <doctest/doctest.h>

#include "optimizers/onnx/format/onnx_graph.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("an embedder of ONNX gives the mean over the tokens of a text, without its padding") {
  optimizers::onnx_graph graph;
  const std::vector<float> table{99, 99, 1, 10, 3, 30};
  const auto rows = graph.add("Gather", {graph.constant({3, 2}, table), "ids"});
  const support::scratch_folder folder;
  const auto file =
      folder.write("e.onnx", graph.file({"ids", {-1, 4}, true}, rows, {"rows", {-1, 4, 2}}, {}));
  const auto made = optimizers::onnx_embedder(file)({1, 4, 1});
  CHECK(optimizers::outputs_of(*made, {}, {1, 2, 0, 0}) == std::vector<float>{2, 20});

  const auto refused = optimizers::read_layers(
      std::vector<std::string>{"embed_text onnx"}, {1, 4, 1}, 2,
      {.embedder = optimizers::onnx_embedder(folder.write("broken.onnx", "no model"))});
  CHECK(refused.error().find("broken.onnx: ") != std::string::npos);
}
