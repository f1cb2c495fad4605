#include "optimizers/inference/model_loader.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "messages/types/random.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "tests/optimizers/inference/sample_model.hpp"

using starling::model::activation;
using starling::optimizers::loss_kind;
using starling::optimizers::mlp;
using starling::optimizers::safetensors_model;
using starling::optimizers::to_trained_model;

namespace {

std::string refusal(const safetensors_model& file) {
  const auto model = to_trained_model(file);
  REQUIRE_FALSE(model);
  return model.error();
}

}  // namespace

TEST_CASE("a network comes back from its tensors, whatever their order in the file") {
  const mlp first({3, 4, 2}, activation::tanh, loss_kind::cross_entropy);
  std::vector<float> w(first.dimension());
  starling::messages::random_source random(3);
  for (float& x : w) x = static_cast<float>(random.normal());
  // Biases before weights, as writers that sort names have them.
  safetensors_model file;
  std::vector<float> stored;
  auto blocks = first.layout();
  for (const std::size_t i : {1U, 0U, 3U, 2U}) {
    const auto end = i + 1 < blocks.size() ? blocks[i + 1].offset : w.size();
    file.layout.push_back({blocks[i].name, stored.size(), blocks[i].shape});
    for (std::size_t at = blocks[i].offset; at < end; ++at) stored.push_back(w[at]);
  }
  file.parameters = starling::messages::tensor(std::span<const float>(stored));
  file.metadata = {{"activation", "tanh"}, {"output", "softmax"}};
  const auto model = to_trained_model(file);
  REQUIRE(model);
  CHECK(std::ranges::equal(model->parameters.values(), w));
  CHECK(model->schema.classes == std::vector<std::string>{"0", "1"});
  CHECK(model->schema.unnamed == 3);
  CHECK(model->remarks.empty());
  const std::vector<float> inputs{0.5, -1, 2};
  const std::vector<float> none{0};
  CHECK(model->answers->probabilities(model->parameters.values(), {inputs, none}) ==
        first.probabilities(w, {inputs, none}));
}

TEST_CASE("a convolutional network comes back from its file") {
  starling::optimizers::dataset data;
  data.name = "pictures";
  data.features = 36;
  data.classes = 3;
  data.inputs.assign(36, 0.5F);
  data.targets = {1};
  data.shape = {6, 6};
  const starling::model::network layers{
      {"conv 4", "residual", "conv 4", "relu", "end", "max_pool", "dense auto"}};
  const auto learned = *starling::optimizers::make_model(layers, data);
  std::vector<float> w(learned->dimension());
  starling::messages::random_source random(3);
  learned->initialise(w, random);
  const auto notes = starling::optimizers::notes_on_model(layers, data);
  const auto bytes = starling::optimizers::to_safetensors(w, learned->layout(), notes);
  auto file = starling::optimizers::from_safetensors(bytes);
  REQUIRE(file);
  const auto model = to_trained_model(*file);
  REQUIRE_MESSAGE(model, model.error());
  CHECK(model->schema.classes.size() == 3);
  const auto& same = dynamic_cast<const starling::optimizers::predictor&>(*learned);
  CHECK(model->answers->probabilities(model->parameters.values(), {data.inputs, data.targets}) ==
        same.probabilities(w, {data.inputs, data.targets}));

  file->metadata["stack"] = R"(["conv 5", "dense auto"])";
  CHECK(refusal(*file).find("not those of the layers") != std::string::npos);
  file->metadata["stack"] = R"(["conv", "dense auto"])";
  CHECK(refusal(*file).find("the number of filters") != std::string::npos);
  safetensors_model nothing;
  nothing.metadata = file->metadata;
  CHECK(refusal(nothing).find("not those of the layers") != std::string::npos);
  file->metadata["stack"] = "[]";
  CHECK(refusal(*file).find("there is no layer") != std::string::npos);
  file->metadata["stack"] = R"(["dense auto"])";
  for (const char* features : {"0", "-1", "x", "99999999999999999999"}) {
    file->metadata["features"] = features;
    CHECK_FALSE(refusal(*file).empty());
  }
}

TEST_CASE("what a model of an earlier release does not say is assumed, and told") {
  auto file = sample_file();
  file.metadata.clear();
  auto model = to_trained_model(file);
  REQUIRE(model);
  CHECK(model->remarks.empty());  // without hidden layers nothing is left open
  CHECK(model->schema.classes.size() == 2);
  file.layout = {{"layers.0.weight", 0, {1, 1}},
                 {"layers.0.bias", 1, {1}},
                 {"layers.1.weight", 2, {2, 1}},
                 {"layers.1.bias", 4, {2}}};
  model = to_trained_model(file);
  REQUIRE(model);
  REQUIRE(model->remarks.size() == 1);
  CHECK(model->remarks[0].find("taken for relu") != std::string::npos);
}

TEST_CASE("a model of another shape is refused, and so is one that diverged") {
  auto file = sample_file();
  file.layout = {{"parameters", 0, {6}}};
  CHECK(refusal(file).starts_with("this is not a model of kind linear, softmax or mlp"));
  file = sample_file();
  file.layout[1].shape = {1, 2};
  CHECK(refusal(file).starts_with("this is not a model of kind linear, softmax or mlp"));
  file = sample_file();
  file.metadata["classes"] = R"(["a","b","c"])";
  CHECK(refusal(file) == "the model has 2 outputs, which do not fit 3 classes");
  file = sample_file();
  file.parameters.mutate()[0] = NAN;
  CHECK(refusal(file).find("its run diverged") != std::string::npos);
}
