#include "optimizers/onnx/format/onnx_graph.hpp"

#include <doctest/doctest.h>

#include <string>

using starling::optimizers::onnx_graph;

TEST_CASE("a node is written as Protocol Buffers have it") {
  onnx_graph to;
  const auto y = to.add("Relu", {"x"});
  CHECK(y == "n0");
  const auto file = to.file({"x", {-1, 2}}, y, {"y", {-1, 2}}, {{"who", "me"}});
  // Field 1 (inputs) "x", 2 (outputs) "n0", 3 (its name) "n0", 4 (its kind) "Relu".
  const std::string node = "\x0a\x01x\x12\x02n0\x1a\x02n0\x22\x04Relu";
  CHECK(file.find("\x0a" + std::string(1, static_cast<char>(node.size())) + node) !=
        std::string::npos);
  CHECK(file.starts_with("\x08\x08\x12\x08starling"));  // version 8 of the format, and by whom
  CHECK(file.ends_with("\x0a\x03who\x12\x02me"));
}
