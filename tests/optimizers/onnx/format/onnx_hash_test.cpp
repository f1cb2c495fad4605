#include "optimizers/onnx/format/onnx_hash.hpp"

#include <doctest/doctest.h>

#include "optimizers/onnx/format/onnx_graph.hpp"

using namespace starling::optimizers;

TEST_CASE("the hash of an ONNX file covers its constants, nodes and metadata") {
  onnx_graph graph;
  const auto y = graph.add("Mul", {"x", graph.constant(2.0F)});
  const auto plain = graph.file({"x", {-1, 1}}, y, {"y", {-1, 1}}, {{"target", "price"}});
  CHECK_FALSE(contradicts_its_hash(read_onnx(plain)));
  const auto hashed = read_onnx(with_onnx_hash(plain));
  CHECK_FALSE(contradicts_its_hash(hashed));
  auto file = hashed;
  file.constants.begin()->second.numbers[0] = 3;
  CHECK(contradicts_its_hash(file));
  file = hashed;
  file.nodes[0].operation = "Div";
  CHECK(contradicts_its_hash(file));
  file = hashed;
  file.notes["target"] = "prize";
  CHECK(contradicts_its_hash(file));
}
