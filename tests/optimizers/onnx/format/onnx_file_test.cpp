#include "optimizers/onnx/format/onnx_file.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <vector>

#include "optimizers/onnx/format/onnx_graph.hpp"
#include "tests/optimizers/onnx/format/wire_bytes.hpp"

using namespace starling::optimizers;
using support::field;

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

TEST_CASE("repeated numbers are read whether they are packed or not") {
  using namespace std::string_literals;
  const auto one = "\0\0\x80\x3f"s;
  const auto integers =
      read_onnx_tensor(field(1, "\x02") + "\x10\x07\x38\x05" + field(7, "\x96\x01"));
  CHECK(integers.wholes == std::vector<std::int64_t>{5, 150});
  const auto reals = read_onnx_tensor("\x08\x02\x10\x01\x25" + one + field(4, one));
  CHECK(reals.numbers == std::vector<float>{1, 1});
}

TEST_CASE("malformed Protocol Buffers are rejected with a sentence") {
  CHECK_THROWS_WITH_AS(read_onnx("\x38\x01"), doctest::Contains("field 7 of a message"),
                       std::runtime_error);
  CHECK_THROWS_WITH_AS(read_onnx_tensor(field(2, "x")), doctest::Contains("field 2 of a message"),
                       std::runtime_error);
  CHECK_THROWS_WITH_AS(read_onnx("\x3a\x05"), "it is cut", std::runtime_error);
  CHECK_THROWS_WITH_AS(read_onnx_tensor("\x10\x01" + field(1, "\x80")), "it is cut",
                       std::runtime_error);
  for (const auto& bytes : {std::string(2, '\0'), std::string("\x0b"), std::string(11, '\x88')}) {
    CHECK_THROWS_WITH_AS(read_onnx(bytes), "it is not a Protocol Buffers message",
                         std::runtime_error);
  }
}

TEST_CASE("a file with any one byte changed is read or rejected with a sentence") {
  const auto whole = sample();
  std::size_t rejected = 0;
  for (std::size_t at = 0; at < whole.size(); ++at) {
    for (const int mask : {1, 2, 3, 5, 7, 8, 0x80}) {  // other wire types, fields and lengths
      auto changed = whole;
      changed[at] = static_cast<char>(changed[at] ^ mask);
      try {
        (void)read_onnx(changed);
      } catch (const std::runtime_error&) {
        ++rejected;
      }
    }
  }
  CHECK(rejected > whole.size());
}
