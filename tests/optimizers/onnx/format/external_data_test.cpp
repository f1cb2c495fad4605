#include "optimizers/onnx/format/external_data.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "tests/optimizers/onnx/format/wire_bytes.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;
using support::field;

TEST_CASE("a tensor is read from a file beside the model") {
  using namespace std::string_literals;
  const support::scratch_folder folder;
  const auto data = folder.write("m.data", "skip\0\0\x80\x3f\0\0\0\x40rest"s);
  const std::string tensor =
      "\x08\x02\x10\x01" + field(8, "w") + field(13, field(1, "location") + field(2, "m.data")) +
      field(13, field(1, "offset") + field(2, "4")) + field(13, field(1, "length") + field(2, "8"));
  const std::string node = field(1, "w") + field(2, "y") + field(4, "Identity");
  const std::string bytes = field(7, field(1, node) + field(5, tensor) + field(12, field(1, "y")));
  const auto file = read_onnx(bytes, external_data_of(data.parent_path() / "m.onnx"));
  CHECK(file.constants.at("w").numbers == std::vector<float>{1, 2});
  CHECK_THROWS_WITH(read_onnx(bytes), "its numbers are in another file");
  CHECK(external_data_files(folder.write("m.onnx", bytes)) == std::vector{data});
  CHECK(external_data_files(folder.write("broken.onnx", "\xff")).empty());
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
