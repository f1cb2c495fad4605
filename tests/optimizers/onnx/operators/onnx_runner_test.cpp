#include "optimizers/onnx/operators/onnx_runner.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "optimizers/onnx/format/onnx_graph.hpp"

using namespace starling::optimizers;

TEST_CASE("operators are computed one after the other") {
  onnx_graph to;
  const auto doubled = to.add("Add", {"x", "x"});
  const onnx_runner asks(read_onnx(to.file({"x", {-1, 2}}, doubled, {"y", {-1, 2}}, {})));
  const auto said = asks.run({{"x", {{1, 2}, {3, 4}, {}, false}}});
  REQUIRE(said.size() == 1);
  CHECK(said[0].numbers == std::vector<float>{6, 8});
  CHECK_THROWS_WITH_AS((void)asks.run({}), "no graph node produces 'x'", std::runtime_error);
}

TEST_CASE("operators that are not known are told before anything is computed") {
  onnx_graph to;
  const auto y = to.add("Loop", {"x"});
  const auto file = to.file({"x", {-1, 2}}, y, {"y", {-1, 2}}, {});
  CHECK_THROWS_WITH_AS(onnx_runner(read_onnx(file)),
                       "it has operators that are not known here: Loop", std::runtime_error);
}

TEST_CASE("an ONNX attribute, value or input that would be ignored is rejected by name") {
  const auto load = [](const onnx_node& node) {
    onnx_file file;
    file.nodes = {node};
    return onnx_runner(file);
  };
  CHECK_THROWS_WITH(load({"Add", {"a", "b"}, {"y"}, {{"axis", {}}}}),
                    "Add: the attribute axis is not supported");
  CHECK_THROWS_WITH(load({"Resize", {"a"}, {"y"}, {{"mode", {.text = "cubic"}}}}),
                    "Resize: the attribute mode is cubic (accepted: nearest|linear)");
  CHECK_THROWS_WITH(load({"Sub", {"a", "b", "c"}, {"y"}}), "Sub takes at most 2 inputs");
}
