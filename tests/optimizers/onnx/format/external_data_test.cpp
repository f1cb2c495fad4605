#include "optimizers/onnx/format/external_data.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "optimizers/onnx/format/protobuf_text.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

TEST_CASE("a tensor is read from a file beside the model") {
  using namespace std::string_literals;
  const support::scratch_folder folder;
  const auto data = folder.write("m.data", "skip\0\0\x80\x3f\0\0\0\x40rest"s);
  protobuf_text tensor;
  tensor.number(1, 2).number(2, 1).text(8, "w");
  for (const auto& [key, value] :
       {std::pair("location", "m.data"), {"offset", "4"}, {"length", "8"}}) {
    tensor.message(13, protobuf_text().text(1, key).text(2, value));
  }
  protobuf_text graph;
  graph.message(1, protobuf_text().text(1, "w").text(2, "y").text(4, "Identity"));
  graph.message(5, tensor).message(12, protobuf_text().text(1, "y"));
  const std::string bytes = protobuf_text().message(7, graph).bytes();
  const auto file = read_onnx(bytes, external_data_of(data.parent_path() / "m.onnx"));
  CHECK(file.constants.at("w").numbers == std::vector<float>{1, 2});
  CHECK_THROWS_WITH(read_onnx(bytes), "its numbers are in another file");
}

TEST_CASE("external data stay inside the model's folder and inside their file") {
  const support::scratch_folder folder;
  const auto outside = folder.write("outside.data", "12345678");
  const auto inner = folder.path() / "model";
  std::filesystem::create_directory(inner);
  std::filesystem::copy_file(outside, inner / "inside.data");
  std::filesystem::create_symlink(outside, inner / "link.data");
  const auto read = external_data_of(folder.write("model/m.onnx", ""));
  const auto error_of = [&](const std::map<std::string, std::string>& entries) -> std::string {
    try {
      return "read " + read(entries);
    } catch (const std::runtime_error& why) {
      return why.what();
    }
  };
  for (const std::string& path : std::vector<std::string>{"../outside.data", "a/../../outside.data",
                                                          "link.data", outside.string()}) {
    CHECK(error_of({{"location", path}}).ends_with("lies outside the model's folder"));
  }
  CHECK(error_of({{"location", "none"}}).ends_with("is missing: keep it beside the model"));
  CHECK(error_of({{"location", "inside.data"}, {"length", "9"}}).ends_with("the model needs"));
  CHECK(error_of({{"location", "inside.data"}, {"offset", "-1"}}).ends_with("an invalid offset"));
  for (int i = 0; i < 4; ++i) CHECK(error_of({{"location", "./inside.data"}}) == "read 12345678");
  CHECK(error_of({{"location", "inside.data"}}).find("too often") != std::string::npos);
}
