#include "optimizers/core/model_files/safetensors.hpp"

#include <doctest/doctest.h>

#include <cstring>
#include <limits>
#include <nlohmann/json.hpp>
#include <numeric>
#include <random>

using namespace starling;
using namespace starling::optimizers;

namespace {

const std::vector<float> eight = {1, -2, 3.5F, 0, 1e-40F, 6, 7, 8};
const std::vector<parameter_block> two_blocks = {{"layers.0.bias", 6, {2}},
                                                 {"layers.0.weight", 0, {3, 2}}};

/// A file of `header` and `data`, from the format's definition.
std::string file(std::string header, const std::string& data) {
  std::string out(8, '\0');
  for (std::size_t i = 0; i < 8; ++i) out[i] = static_cast<char>(header.size() >> (8 * i));
  return out + header + data;
}

std::size_t length_of(const std::string& bytes) {
  std::size_t length = 0;
  for (std::size_t i = 8; i-- > 0;) length = length << 8U | static_cast<unsigned char>(bytes[i]);
  return length;
}

/// Reads one tensor by the format's definition alone: length, JSON, offsets.
std::vector<float> read_by_hand(const std::string& bytes, const std::string& name) {
  const std::size_t length = length_of(bytes);
  const auto header = nlohmann::json::parse(bytes.substr(8, length));
  const std::size_t begin = header[name]["data_offsets"][0];
  const std::size_t end = header[name]["data_offsets"][1];
  std::vector<float> out((end - begin) / 4);
  std::memcpy(out.data(), bytes.data() + 8 + length + begin, end - begin);
  return out;
}

std::string error_of(const std::string& bytes) {
  const auto read = from_safetensors(bytes);
  return read ? "accepted" : read.error();
}

}  // namespace

TEST_CASE("a written model is what the format's definition says") {
  const std::string bytes = to_safetensors(eight, two_blocks, {{"format", "starling"}});
  const std::size_t length = length_of(bytes);
  CHECK(length % 8 == 0);
  CHECK(bytes.size() == 8 + length + 32);
  CHECK(bytes[8] == '{');
  const auto header = nlohmann::json::parse(bytes.substr(8, length));
  CHECK(header["__metadata__"]["format"] == "starling");
  CHECK(header["layers.0.weight"]["dtype"] == "F32");
  CHECK(header["layers.0.weight"]["shape"] == nlohmann::json{3, 2});
  CHECK(header["layers.0.bias"]["data_offsets"] == nlohmann::json{24, 32});
  CHECK(read_by_hand(bytes, "layers.0.weight") ==
        std::vector<float>(eight.begin(), eight.begin() + 6));
  CHECK(read_by_hand(bytes, "layers.0.bias") == std::vector<float>{7, 8});
}

TEST_CASE("a written model is read back to the bit") {
  std::vector<float> values = eight;
  values[3] = std::numeric_limits<float>::quiet_NaN();
  values[4] = -0.0F;
  const auto back = from_safetensors(to_safetensors(values, two_blocks, {{"name", "a\"b"}}));
  REQUIRE(back);
  CHECK(back->metadata.at("name") == "a\"b");
  REQUIRE(back->layout.size() == 2);
  CHECK(back->layout[0].name == "layers.0.weight");
  CHECK(back->layout[1].offset == 6);
  CHECK(back->layout[1].shape == std::vector<std::size_t>{2});
  CHECK(back->parameters == messages::tensor(values));
  const auto empty = from_safetensors(to_safetensors({}, {}, {}));
  REQUIRE(empty);
  CHECK(empty->parameters.empty());
}

TEST_CASE("a layout that does not tile the parameters gives way to a single tensor") {
  const std::vector<std::vector<parameter_block>> misfits = {
      {},
      {{"a", 0, {7}}},                         // too short
      {{"a", 0, {9}}},                         // too long
      {{"a", 0, {4}}, {"b", 5, {3}}},          // a gap
      {{"a", 0, {5}}, {"b", 4, {4}}},          // an overlap
      {{"a", 0, {4}}, {"a", 4, {4}}},          // one name twice
      {{"__metadata__", 0, {8}}},              // reserved
      {{"\xff", 0, {8}}},                      // no text
      {{"a", 0, {std::size_t{1} << 63U, 2}}},  // a product that overflows
  };
  for (const auto& layout : misfits) {
    const std::string bytes = to_safetensors(eight, layout, {});
    CHECK(read_by_hand(bytes, "parameters") == eight);
    CHECK(from_safetensors(bytes));
  }
}

TEST_CASE("scalars and empty tensors have their place") {
  const std::vector<parameter_block> layout = {
      {"scalar", 0, {}}, {"none", 1, {0, 4}}, {"rest", 1, {7}}};
  const auto back = from_safetensors(to_safetensors(eight, layout, {}));
  REQUIRE(back);
  REQUIRE(back->layout.size() == 3);
  CHECK(back->layout[0].shape.empty());
  CHECK(back->layout[1].name == "none");
}

TEST_CASE("a file that breaks the format is refused by what is wrong with it") {
  const std::string four(16, '\0');
  const auto tensor = [](const char* rest) {
    return R"({"a":{"dtype":"F32",)" + std::string(rest) + "}}";
  };
  CHECK(error_of("abc") == "the file ends within the header length");
  CHECK(error_of(std::string(8, '\xff')) == "the header exceeds 100 MB");
  CHECK(error_of(file("{}", "").substr(0, 9)) == "the file ends within the header");
  CHECK(error_of(file("[1]", "")) == "the header is not a JSON object");
  CHECK(error_of(file(tensor(R"("shape":[4],"data_offsets":[0,16])"), four)) == "accepted");
  CHECK(error_of(file(tensor(R"("shape":[4],"data_offsets":[0,16])"), four + "x")) ==
        "the tensors do not tile the file: a gap or an overlap");
  CHECK(error_of(file(tensor(R"("shape":[3],"data_offsets":[4,16])"), four)) ==
        "the tensors do not tile the file: a gap or an overlap");
  CHECK(error_of(file(tensor(R"("shape":[4],"data_offsets":[0,20])"), four)) ==
        "tensor \"a\": data_offsets lie outside the file");
  CHECK(error_of(file(tensor(R"("shape":[4],"data_offsets":[16,0])"), four)) ==
        "tensor \"a\": data_offsets lie outside the file");
  CHECK(error_of(file(tensor(R"("shape":[5],"data_offsets":[0,16])"), four)) ==
        "tensor \"a\": shape and data_offsets disagree");
  CHECK(error_of(file(tensor(R"("shape":[4294967296,4294967296,4294967296],"data_offsets":[0,16])"),
                      four)) == "tensor \"a\": shape and data_offsets disagree");
  CHECK(error_of(file(tensor(R"("shape":[-4],"data_offsets":[0,16])"), four)) ==
        "tensor \"a\": shape must be an array of sizes");
  CHECK(error_of(file(tensor(R"("shape":[4])"), four)) ==
        "tensor \"a\": dtype, shape and data_offsets must be present");
  CHECK(error_of(file(R"({"a":{"dtype":"F8_E5M2","shape":[16],"data_offsets":[0,16]}})", four)) ==
        "tensor \"a\": its dtype is not supported (accepted: F32, F16, BF16, F64)");
  CHECK(error_of(file(R"({"__metadata__":{"n":1}})", "")) ==
        "__metadata__ must map strings to strings");
  CHECK(error_of(file(R"({"a":{"dtype":"F32","shape":[4],"data_offsets":[0,16]},)"
                      R"("a":{"dtype":"F32","shape":[4],"data_offsets":[0,16]}})",
                      four)) == "the header names a tensor twice");
  CHECK(error_of(file(R"({"a":{"dtype":"F32","shape":[4],"data_offsets":[0,16]},)"
                      R"("b":{"dtype":"F32","shape":[2],"data_offsets":[8,16]}})",
                      four)) == "the tensors do not tile the file: a gap or an overlap");
}

TEST_CASE("any bytes give a model that tiles its parameters, or a sentence") {
  const std::string whole = to_safetensors(eight, two_blocks, {{"name", "x"}});
  for (std::size_t length = 0; length < whole.size(); ++length) {
    CHECK_FALSE(from_safetensors(whole.substr(0, length)));
  }
  std::mt19937 random(5);
  std::size_t accepted = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string mutated = whole;
    const int changes = 1 + static_cast<int>(random() % 4);
    for (int k = 0; k < changes; ++k) {
      const char printable = static_cast<char>(' ' + random() % 95);
      const char any = static_cast<char>(random());
      mutated[random() % mutated.size()] = random() % 2 == 0 ? printable : any;
    }
    const auto read = from_safetensors(mutated);
    if (!read) {
      CHECK_FALSE(read.error().empty());
      continue;
    }
    ++accepted;
    std::size_t elements = 0;
    for (const parameter_block& block : read->layout) {
      elements += std::accumulate(block.shape.begin(), block.shape.end(), std::size_t{1},
                                  std::multiplies<>());
    }
    CHECK(elements == read->parameters.size());
  }
  CHECK(accepted > 0);
  CHECK(accepted < 20'000);
}

TEST_CASE("a model's file tells how its inputs were named and scaled") {
  auto train = std::make_shared<optimizers::dataset>();
  train->feature_names = {"age", "age missing", "größe=\"L\""};
  train->class_names = {"no", "yes"};
  train->target_name = "smokes";
  optimizers::data_split data{train, nullptr};
  data.scaling = {.offset = {30, 0, 0},
                  .factor = {0.1F, 1, 1},
                  .missing = {31, std::numeric_limits<float>::quiet_NaN(), 0}};
  data.target = {.offset = 100, .factor = 0.5F};
  const auto read = from_safetensors(to_safetensors(eight, two_blocks, notes_on_data(data)));
  REQUIRE(read);
  const auto said = [&](const char* key) { return nlohmann::json::parse(read->metadata.at(key)); };
  CHECK(said("inputs") == train->feature_names);
  CHECK(said("classes") == train->class_names);
  CHECK(read->metadata.at("target") == "smokes");
  CHECK(said("input_factor").get<std::vector<float>>() == data.scaling.factor);
  CHECK(said("input_missing")[0] == 31);
  CHECK(said("input_missing")[1].is_null());
  CHECK(said("target_offset") == 100);
  CHECK(notes_on_data({}).empty());
}

TEST_CASE("the content hash is another where a name, a shape or a number is") {
  const auto hash = [](const std::vector<float>& numbers, std::vector<parameter_block> layout) {
    const auto bytes = to_safetensors(numbers, layout, {{"format", "starling"}});
    CHECK(from_safetensors(bytes)->metadata ==
          std::map<std::string, std::string>{{"format", "starling"}});
    const auto at = bytes.find("content_hash") + 15;
    return bytes.substr(at, 64);
  };
  const auto first = hash(eight, two_blocks);
  CHECK(hash(eight, two_blocks) == first);
  auto layout = two_blocks;
  layout[0].name = "layers.1.bias";
  CHECK(hash(eight, layout) != first);
  layout = two_blocks;
  layout[1].shape = {2, 3};
  CHECK(hash(eight, layout) != first);
  auto numbers = eight;
  numbers[7] = 9;
  CHECK(hash(numbers, two_blocks) != first);
}

TEST_CASE("F16, BF16 and F64 become float32, and integer tensors are ignored") {
  using namespace std::string_literals;
  const auto read =
      from_safetensors(file(R"({"steps":{"dtype":"U8","shape":[],"data_offsets":[0,1]},)"
                            R"("half":{"dtype":"F16","shape":[2],"data_offsets":[1,5]},)"
                            R"("brain":{"dtype":"BF16","shape":[1],"data_offsets":[5,7]},)"
                            R"("double":{"dtype":"F64","shape":[1],"data_offsets":[7,15]}})",
                            "\x07\x00\x3c\x00\xc1\x40\x40\x00\x00\x00\x00\x00\x00\xe0\x3f"s));
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->parameters == messages::tensor(std::vector<float>{1, -2.5F, 3, 0.5F}));
  REQUIRE(read->layout.size() == 3);
  CHECK(read->layout[1].offset == 2);
  REQUIRE(read->warnings.size() == 2);
  CHECK(read->warnings[0].ends_with("ignored: 'steps'"));
  CHECK(read->warnings[1].starts_with("its tensors were converted to F64"));
}
