#include "optimizers/onnx/format/onnx_file.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <vector>

#include "optimizers/onnx/format/onnx_graph.hpp"

using namespace starling::optimizers;

namespace {

std::string sample() {
  onnx_graph to;
  const std::vector<float> two{1, 2};
  const auto sum = to.add("Add", {"x", to.constant({2}, two)}, {{"axis", std::int64_t{3}}});
  return to.file({"x", {-1, 2}}, sum, {"y", {-1, 2}}, {{"who", "me"}});
}

}  // namespace

TEST_CASE("what is written is read") {
  const auto file = read_onnx(sample());
  CHECK(file.version == 17);
  REQUIRE(file.nodes.size() == 2);
  CHECK(file.nodes[0].operation == "Add");
  CHECK(file.nodes[0].attributes.at("axis").whole == 3);
  CHECK(file.constants.at(file.nodes[0].inputs[1]).numbers == std::vector<float>{1, 2});
  REQUIRE(file.inputs.size() == 1);
  CHECK(file.inputs[0].shape == std::vector<std::int64_t>{0, 2});
  CHECK(file.outputs == std::vector<std::string>{"y"});
  CHECK(file.notes.at("who") == "me");
}

TEST_CASE("a file that is cut anywhere is refused, or read as what is left of it") {
  const auto whole = sample();
  for (std::size_t length = 0; length < whole.size(); ++length) {
    try {
      (void)read_onnx(std::string_view(whole).substr(0, length));
    } catch (const std::runtime_error&) {
    }
  }
  CHECK_THROWS_AS(read_onnx(""), std::runtime_error);
  CHECK_THROWS_AS(read_onnx("no such file"), std::runtime_error);
}
