#include "optimizers/core/model_files/safetensors_header.hpp"

#include <doctest/doctest.h>

#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

TEST_CASE("the header of a safetensors file is read without its tensors") {
  const support::tiny_gpt2 folder;
  const auto bytes = folder.text("model.safetensors");
  const auto header = read_safetensors_header(folder.path() / "model.safetensors").value();
  CHECK(header.tensors.size() == 28);
  CHECK(header.metadata.at("format") == "pt");
  CHECK(header.data_offset + header.tensors.back().end == bytes.size());
  CHECK(parse_safetensors_header(bytes.substr(0, header.data_offset), bytes.size()));
  for (const std::size_t size : {std::size_t{0}, std::size_t{100}, bytes.size() - 1}) {
    support::check_error(read_safetensors_header(folder.write("cut", bytes.substr(0, size))),
                         "cut short");
  }
  support::check_error(
      read_safetensors_header(folder.write("lfs", "version https://git-lfs.github.com/spec/v1\n")),
      "git lfs pull");
}

TEST_CASE("half-precision tensors become float32 exactly") {
  std::vector<float> out(2);
  convert_tensor({"a", "F16", {2}, 0, 4}, std::string_view("\x00\x3e\x00\xc0", 4), out);
  CHECK(out == std::vector<float>{1.5F, -2});
  convert_tensor({"a", "BF16", {2}, 0, 4}, std::string_view("\xc0\x3f\x00\xc0", 4), out);
  CHECK(out == std::vector<float>{1.5F, -2});
}
