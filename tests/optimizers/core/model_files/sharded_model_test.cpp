#include "optimizers/core/model_files/sharded_model.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <numeric>

#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("sharded model: it is read back whole, and a missing or damaged shard is rejected") {
  const support::scratch_folder folder;
  const std::vector<optimizers::parameter_block> blocks{
      {"a", 0, {2, 3}}, {"b", 6, {2}}, {"c", 8, {20}}, {"d", 28, {1}}};
  std::vector<std::string> names;
  optimizers::for_each_shard(
      blocks,
      [](const auto& block, auto into) {
        std::iota(into.begin(), into.end(), static_cast<float>(block.offset));
      },
      {{"format", "pt"}, {"name", "x"}}, {.bytes_max = 32},
      [&](const std::string& name, std::string_view content) {
        std::ofstream(folder.path() / names.emplace_back(name)) << content;
      });
  REQUIRE(names.size() == 4);
  CHECK(names[1] == "model-00002-of-00003.safetensors");
  CHECK(names[3] == "model.safetensors.index.json");
  const auto read = [&] { return optimizers::stored_model({folder.path()}).read_all(); };
  const auto model = read();
  CHECK(model.metadata.at("name") == "x");
  REQUIRE(model.parameters.size() == 29);
  for (std::size_t i = 0; i < 29; ++i) CHECK(model.parameters.values()[i] == static_cast<float>(i));
  std::fstream(folder.path() / names[1]).seekp(-3, std::ios::end).put('x');
  CHECK_THROWS_WITH(read(), doctest::Contains("content_hash"));
  std::filesystem::remove(folder.path() / names[1]);
  CHECK_THROWS_WITH(read(), doctest::Contains("part 1 is missing"));
}

TEST_CASE("sharded model: a run folder of any release stands for the model that it stood for") {
  const support::scratch_folder scratch;
  const auto& folder = scratch.path();
  const auto with = [&](const char* name) {
    std::ofstream(folder / name) << '\n';
    return optimizers::model_of_folder(folder);
  };
  const auto current = with("host_model.safetensors");
  CHECK(current.file == folder / "model.safetensors");
  CHECK(current.signed_file == current.file);
  CHECK(current.warning.empty());
  const auto of_0_4 = with("swarm_model.safetensors");
  CHECK(of_0_4.file == folder / "model.safetensors");
  CHECK(of_0_4.signed_file == folder / "swarm_model.safetensors");
  CHECK(with("prefer_swarm_model.txt").file == folder / "swarm_model.safetensors");
  CHECK(with("no_agreed_model.txt").warning.starts_with("is only this host's own model"));
}
