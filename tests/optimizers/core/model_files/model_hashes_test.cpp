#include "optimizers/core/model_files/model_hashes.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/data/whole_file.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using namespace starling::optimizers;

namespace {

safetensors_model hashed_model() {
  safetensors_model file{{{"input_offset", "[1.5]"}, {"format", "starling"}},
                         {{"layers.0.weight", 0, {2, 1}}, {"layers.0.bias", 2, {2}}},
                         messages::tensor(std::vector<float>{1, 2, 3, 4})};
  add_hashes(file.metadata, file.layout, file.parameters.values());
  return file;
}

/// The same model as the release before metadata version 2 wrote it.
safetensors_model version_1_model() {
  auto file = hashed_model();
  file.metadata = {
      {"input_offset", "[1.5]"},
      {"content_hash", "f45047d9ec719ba1c8a790a59915516945715768c082017fdf6f8756a1a2e3f6"}};
  return file;
}

/// "accepted", then the warnings; or the error.
std::string verdict_on(safetensors_model file, const std::string& converted_from = "") {
  auto text = check_hashes(file, converted_from).value_or("accepted");
  for (const auto& warning : file.warnings) text.append("; ").append(warning);
  return text;
}

}  // namespace

TEST_CASE("a model of metadata version 1 or 2 is accepted, also with its tensors reordered") {
  CHECK(hashed_model().metadata.at("metadata_hash") ==
        "590b83b86c901ac201f49a36de31a3e599f3c0b435274570a005640dd9bd7308");
  for (auto file : {version_1_model(), hashed_model()}) {
    CHECK(verdict_on(file) == "accepted");
    file.layout = {{"layers.0.bias", 0, {2}}, {"layers.0.weight", 2, {2, 1}}};
    file.metadata["format"] = "pt";
    CHECK(verdict_on(file).starts_with("the file is damaged"));
    file.parameters = messages::tensor(std::vector<float>{3, 4, 1, 2});
    CHECK(verdict_on(file) == "accepted");
  }
}

TEST_CASE("no flipped bit of a model file changes the model without an error") {
  const auto file = hashed_model();
  const auto bytes = to_safetensors(file.parameters.values(), file.layout, {{"target", "y"}});
  const auto whole = from_safetensors(bytes);
  REQUIRE(whole);
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    auto damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    const auto read = from_safetensors(damaged);
    if (!read) continue;
    CAPTURE(bit);  // in the padding, or in the name of a hash
    CHECK((bytes[bit / 8] == ' ' || !read->warnings.empty()));
    CHECK(read->parameters == whole->parameters);
    CHECK(read->metadata.at("target") == "y");
  }
}

TEST_CASE("changed preprocessing is an error, also in a converted model") {
  auto file = hashed_model();
  CHECK(verdict_on(file, "F16").starts_with("accepted; its tensors were converted to F16"));
  file.metadata["input_offset"] = "[2.5]";
  CHECK(verdict_on(file).find("does not match its metadata_hash") != std::string::npos);
  CHECK(verdict_on(file, "F16") == verdict_on(file));
  file.metadata.erase("input_offset");
  CHECK(verdict_on(file).find("does not match its metadata_hash") != std::string::npos);
}

TEST_CASE("a model without a hash is accepted with a warning, one of a later version is not") {
  for (const std::string key : {"content_hash", "metadata_hash"}) {
    auto file = hashed_model();
    file.metadata.erase(key);
    CHECK(verdict_on(file).starts_with("accepted; it has no " + key));
  }
  auto file = hashed_model();
  file.metadata["metadata_version"] = "3";
  CHECK(verdict_on(file).ends_with("needs a newer Starling"));
}

TEST_CASE("a stored model file of metadata version 2 loads without a warning") {
  const auto path =
      support::source_folder() / "tests/optimizers/inference/model/samples/version2.safetensors";
  const auto file = from_safetensors(read_whole(path).value());
  REQUIRE(file);
  CHECK(file->warnings.empty());
  CHECK(file->parameters.size() == 4);
  CHECK(file->metadata.at("inputs") == R"(["width"])");
}
