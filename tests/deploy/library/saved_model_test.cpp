#include "deploy/library/saved_model.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "optimizers/core/model_files/safetensors.hpp"
#include "tests/support/scratch_folder.hpp"

using starling::saved_model;

namespace {

/// y = 2 a - b, of inputs that learning had moved by 1 and doubled.
std::string line_file() {
  const std::vector<float> parameters{2, -1, 0};
  const std::vector<starling::optimizers::parameter_block> layout{{"layers.0.weight", 0, {1, 2}},
                                                                  {"layers.0.bias", 2, {1}}};
  return starling::optimizers::to_safetensors(parameters, layout,
                                              {{"output", "linear"},
                                               {"inputs", R"(["a", "b"])"},
                                               {"target", "y"},
                                               {"input_offset", "[1, 1]"},
                                               {"input_factor", "[2, 2]"}});
}

}  // namespace

TEST_CASE("a saved model answers for numbers and for files, as they were before scaling") {
  const support::scratch_folder folder;
  const saved_model line(folder.write("line.safetensors", line_file()));
  CHECK(line.inputs() == 2);
  const auto said = line.predict({1, 1, 3, 2});
  REQUIRE(said.answers.size() == 2);
  CHECK(said.target == "y");
  CHECK(said.answers[0] == 0);
  CHECK(said.answers[1] == 2 * 4 - 2);
  const auto rows = line.predict_file(folder.write("rows.csv", "b,a\n1,1\n2,3\n"));
  CHECK(rows.answers == said.answers);
}

TEST_CASE("a saved model says what is wrong with a file, and with numbers that are no examples") {
  const support::scratch_folder folder;
  CHECK_THROWS_AS(saved_model(folder.path() / "none"), std::runtime_error);
  CHECK_THROWS_AS(saved_model(folder.write("x", "no model")), std::runtime_error);
  const saved_model line(folder.write("line.safetensors", line_file()));
  CHECK_THROWS_AS(static_cast<void>(line.predict({1})), std::invalid_argument);
  CHECK_THROWS_AS(static_cast<void>(line.predict_file(folder.path() / "none.csv")),
                  std::runtime_error);
}

TEST_CASE("a saved model logs each prediction if its run asks for that, or gives none") {
  const support::scratch_folder folder;
  std::filesystem::create_directory(folder.path() / "run");
  const auto file = folder.write("run/line.safetensors", line_file());
  static_cast<void>(folder.write("run/run.json", "{}"));
  static_cast<void>(folder.write("run/swarm.yaml", "compliance: {log_access: true}"));
  saved_model line(file);
  const auto obstacle = folder.write("run.access", "");
  CHECK_THROWS_AS(static_cast<void>(line.predict({1, 1})), std::runtime_error);
  std::filesystem::remove(obstacle);
  CHECK(line.predict({1, 1}).answers.size() == 1);
  CHECK(folder.text("run.access/audit-log.jsonl").contains("examples in memory"));
  line.log_access_in(folder.path() / "uses");
  CHECK(line.predict_file(folder.write("rows.csv", "b,a\n1,1\n")).answers.size() == 1);
  CHECK(folder.text("uses/audit-log.jsonl").contains("rows.csv"));
}
