#include "optimizers/inference/predictions.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "tests/optimizers/inference/sample_model.hpp"

using starling::optimizers::predict;
using starling::optimizers::predictions;
using starling::optimizers::to_trained_model;

namespace {

starling::optimizers::dataset examples(std::size_t features, std::vector<float> inputs) {
  starling::optimizers::dataset out;
  out.features = features;
  out.targets.resize(inputs.size() / features);
  out.inputs = std::move(inputs);
  return out;
}

}  // namespace

TEST_CASE("each example has its line: the likeliest class and how likely each is") {
  const auto said = predict(*to_trained_model(sample_file()), examples(2, {1, 1, 0, 50}));
  CHECK(to_csv(said) == "predicted,p_young,p_big\nyoung,0.5,0.5\nbig,1.92875e-22,1\n");
  const auto json = nlohmann::json::parse(to_json(said));
  CHECK(json["target"] == "kind");
  CHECK(json["classes"][1] == "big");
  CHECK(json["rows"][1]["predicted"] == "big");
  CHECK(json["rows"][0]["probabilities"] == std::vector<double>{0.5, 0.5});
}

TEST_CASE("a number is told in the unit that was learned") {
  const auto said = predict(*to_trained_model(sample_regression()), examples(1, {0, 2}));
  CHECK(to_csv(said) == "predicted\n110\n170\n");
  CHECK(
      to_json(said) ==
      "{\"target\": \"price\", \"rows\": [\n  {\"predicted\": 110},\n  {\"predicted\": 170}\n]}\n");
}

TEST_CASE("names with separators and quotes stay one field") {
  const predictions said{"", {"a,b", "say \"a\""}, {1}, {0.25, 0.75}};
  CHECK(to_csv(said) == "predicted,\"p_a,b\",\"p_say \"\"a\"\"\"\n\"say \"\"a\"\"\",0.25,0.75\n");
  const auto json = nlohmann::json::parse(to_json(said));
  CHECK(json["target"].is_null());
  CHECK(json["rows"][0]["predicted"] == "say \"a\"");
}

TEST_CASE("no examples, no lines") {
  const auto said = predict(*to_trained_model(sample_file()), examples(2, {}));
  CHECK(to_csv(said) == "predicted,p_young,p_big\n");
  CHECK(nlohmann::json::parse(to_json(said))["rows"].empty());
}

TEST_CASE("classes and file names stay text in a spreadsheet and on a terminal") {
  const predictions said{
      "", {"=1+1", "\x1b[2J\xc2\x9b"}, {0, 1}, {1, 0, 0, 1}, {"@a.png", "b.png"}};
  CHECK(to_csv(said) == "file,predicted,p_=1+1,p_?[2J?\n'@a.png,'=1+1,1,0\nb.png,?[2J?,0,1\n");
  CHECK(to_json(said).find_first_of("\x1b\x9b") == std::string::npos);
  CHECK(nlohmann::json::parse(to_json(said))["classes"] == said.classes);
}

TEST_CASE("a threshold in the model's file decides the class") {
  auto file = sample_file();
  auto train = std::make_shared<starling::optimizers::dataset>();
  train->class_names = {"young", "big"};
  file.metadata.merge(starling::optimizers::notes_on_data(
      {.train = train, .test = nullptr, .threshold = {{1, 0.2F}}}));
  const auto model = to_trained_model(file);
  REQUIRE(model);
  // The probabilities of big are 0.27 and 0.12.
  CHECK(predict(*model, examples(2, {1, 0, 2, 0})).answers == std::vector<float>{1, 0});
}
