#include <doctest/doctest.h>

#include <stdexcept>
#include <utility>

#include "optimizers/onnx/format/onnx_file.hpp"

using namespace starling::optimizers;

namespace {

using kind = onnx_attribute_kind;

onnx_node loop_around(std::vector<onnx_node> nodes) {
  onnx_node loop{"Loop", {"count", ""}, {"y"}};
  loop.attributes["body"] = {.graph = {{"body", "", {"i", "go"}, {"go", "z"}, std::move(nodes)}},
                             .kind = kind::graph};
  return loop;
}

onnx_file program_like() {
  onnx_node call{"Step", {"x"}, {"z"}, {}, "mine", "study.cpp:12"};
  call.attributes["real"] = {.real = 0.5F, .kind = kind::real};
  call.attributes["integer"] = {.whole = -3, .kind = kind::integer};
  call.attributes["integers"] = {.wholes = {1, -2}, .kind = kind::integers};
  call.attributes["text"] = {.text = "", .kind = kind::text};
  call.attributes["texts"] = {.texts = {"a", ""}, .kind = kind::texts};
  call.attributes["tensor"] = {.tensor = {{2}, {}, {1, 0}, true, {}, onnx_element::boolean},
                               .kind = kind::tensor};
  onnx_file file{.nodes = {loop_around({call})}, .inputs = {{"x", {0, 3}}}, .outputs = {"y"}};
  file.constants["tenth"] = {.doubles = {0.1}, .exact = onnx_element::float64};
  file.constants["bytes"] = {{1}, {}, {255}, true, {}, onnx_element::uint8};
  file.functions.push_back({"Step", "mine", {"a"}, {"b"}, {{"Neg", {"a"}, {"b"}}}});
  file.port_types["x"] = {onnx_element::float64, {-1, 3}, {"rows"}};
  file.port_types["y"] = {onnx_element::boolean};
  file.notes["key"] = "value";
  file.name = "study";
  return file;
}

}  // namespace

TEST_CASE("domains, subgraphs, functions and exact types survive writing and reading") {
  const auto bytes = write_onnx(program_like());
  const auto file = read_onnx_exact(bytes);
  CHECK(write_onnx(file) == bytes);
  CHECK(file.name == "study");
  CHECK(file.version == 17);
  CHECK(file.port_types == program_like().port_types);
  CHECK(file.constants.at("tenth").doubles == std::vector{0.1});
  CHECK(file.constants.at("bytes").element() == onnx_element::uint8);
  CHECK(file.functions.at(0).nodes.at(0).operation == "Neg");
  const auto& call = file.nodes.at(0).attributes.at("body").graph.at(0).nodes.at(0);
  CHECK(call.domain == "mine");
  CHECK(call.source == "study.cpp:12");
  CHECK(call.attributes.at("integers").wholes == std::vector<std::int64_t>{1, -2});
  CHECK(call.attributes.at("texts").texts.size() == 2);
  CHECK(call.attributes.at("tensor").tensor.element() == onnx_element::boolean);
  CHECK_THROWS_WITH(read_onnx(bytes), "it has loops or branches");
}

TEST_CASE("a file for inference is read in float32") {
  auto file = program_like();
  file.nodes = {{"Identity", {"tenth"}, {"y"}}};
  CHECK(read_onnx(write_onnx(file)).constants.at("tenth").numbers == std::vector{0.1F});
}

TEST_CASE("the exact reader limits depth and size, and rejects numbers outside their type") {
  onnx_file file;
  for (std::size_t depth = 0; depth < onnx_nesting_max; ++depth) {
    file.nodes = {loop_around(file.nodes)};
  }
  CHECK_NOTHROW(read_onnx_exact(write_onnx(file)));
  file.nodes = {loop_around(file.nodes)};
  CHECK_THROWS_WITH(read_onnx_exact(write_onnx(file)), doctest::Contains("nested more than 32"));
  file.nodes = {{"Concat", std::vector<std::string>(onnx_items_max)}};
  CHECK_THROWS_WITH(read_onnx_exact(write_onnx(file)), doctest::Contains("more than 1000000"));
  std::string large = "\x10\x02\x4a\x81\x80\x80\x10";  // uint8, with 2^25 + 1 bytes
  large.resize(large.size() + onnx_numbers_max + 1);
  CHECK_THROWS_WITH(read_onnx_tensor(large, true), doctest::Contains("more than 33554432"));
  CHECK_THROWS_WITH(read_onnx_tensor("\x10\x09\x28\x02", true), doctest::Contains("its type"));
  file.nodes = {{"Neg", {}, {}, {{"kindless", {}}}}};
  CHECK_THROWS_AS(write_onnx(file), std::runtime_error);
}

TEST_CASE("a program's file with any one byte changed is read or rejected with a sentence") {
  const auto whole = write_onnx(program_like());
  std::size_t rejected = 0;
  for (std::size_t at = 0; at < whole.size(); ++at) {
    for (const int mask : {1, 2, 8, 0x80}) {
      auto changed = whole;
      changed[at] = static_cast<char>(changed[at] ^ mask);
      try {
        (void)write_onnx(read_onnx_exact(changed));
      } catch (const std::runtime_error&) {
        ++rejected;
      }
    }
  }
  CHECK(rejected > whole.size());
}
