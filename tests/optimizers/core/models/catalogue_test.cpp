#include "optimizers/core/models/catalogue.hpp"

#include <doctest/doctest.h>

#include <string>

using starling::optimizers::make_model;

namespace {

starling::optimizers::dataset data(std::size_t features, std::size_t classes) {
  starling::optimizers::dataset d;
  d.name = "tiny";
  d.features = features;
  d.classes = classes;
  d.inputs.assign(2 * features, 1.0F);
  d.targets = {0, 1};
  return d;
}

std::string refusal(const starling::model::options& o, const starling::optimizers::dataset& d) {
  const auto made = make_model(o, d);
  return made ? "" : made.error();
}

}  // namespace

TEST_CASE("each kind of model fits its data") {
  CHECK((*make_model(starling::model::linear{}, data(4, 0)))->dimension() == 5);
  CHECK((*make_model(starling::model::softmax{}, data(4, 3)))->dimension() == 15);
  CHECK((*make_model(starling::model::mlp{{4, 5, 3}}, data(4, 3)))->dimension() == 43);
  CHECK((*make_model(starling::model::mlp{{4, 5, 1}}, data(4, 0)))->dimension() == 31);
}

TEST_CASE("a model may have an output for each number up to the highest label") {
  auto letters = data(4, 4);
  letters.class_names = {"9", "10", "11", "12"};
  CHECK((*make_model(starling::model::mlp{{4, 13}}, letters))->dimension() == 65);
  CHECK((*make_model(starling::model::mlp{{4, 4}}, letters))->dimension() == 20);
  CHECK_FALSE(make_model(starling::model::mlp{{4, 12}}, letters));
  letters.class_names = {"a", "b", "c", "d"};
  CHECK_FALSE(make_model(starling::model::mlp{{4, 13}}, letters));
}

TEST_CASE("a model that does not fit its data is refused in one sentence") {
  using starling::model::mlp;
  CHECK(refusal(mlp{{5, 3}}, data(4, 3)) ==
        "model mlp starts with a layer of 5, but the examples of data set 'tiny' have 4 features; "
        "the first layer must equal them");
  CHECK(refusal(mlp{{4, 2}}, data(4, 3)) ==
        "model mlp ends with a layer of 2, but data set 'tiny' has 3 classes; the last layer must "
        "be 3");
  CHECK(refusal(mlp{{4, 2}}, data(4, 0)) ==
        "model mlp ends with a layer of 2, but data set 'tiny' has one real target; the last layer "
        "must be 1");
  CHECK(refusal(mlp{{4}}, data(4, 3)) ==
        "model mlp needs 2 or more layers (inputs and outputs), but 1 are given");
  CHECK(refusal(mlp{{4, 0, 3}}, data(4, 3)) ==
        "model mlp has a hidden layer of size 0; each needs 1 or more");
  CHECK(refusal(starling::model::linear{}, data(4, 3)) ==
        "model linear predicts a number, but data set 'tiny' has 3 classes; use softmax or mlp");
  CHECK(refusal(starling::model::softmax{}, data(4, 0)) ==
        "model softmax needs 2 or more classes, but data set 'tiny' has none (its targets are "
        "numbers); use linear or mlp");
}

TEST_CASE("a first or last layer of 0 units gets as many as the data need") {
  using starling::model::mlp;
  CHECK((*make_model(mlp{{0, 5, 0}}, data(4, 3)))->dimension() == 43);
  CHECK((*make_model(mlp{{0, 5, 0}}, data(4, 0)))->dimension() == 31);
}

TEST_CASE("the data may decide on the first and the last layer, and it is said where they change") {
  using starling::model::mlp;
  starling::model::options said = mlp{{3, 8, 3}};
  CHECK(starling::optimizers::fit_layers(said, data(5, 2)) ==
        "model.layers: [5, 8, 2], as data set 'tiny' has 5 inputs and 2 classes");
  CHECK(std::get<mlp>(said).layers == std::vector<std::size_t>{5, 8, 2});
  CHECK_FALSE(starling::optimizers::fit_layers(said, data(5, 2)));
  said = mlp{{0, 8, 0}};
  CHECK_FALSE(starling::optimizers::fit_layers(said, data(5, 0)));
  CHECK(std::get<mlp>(said).layers == std::vector<std::size_t>{5, 8, 1});
  said = starling::model::softmax{};
  CHECK_FALSE(starling::optimizers::fit_layers(said, data(5, 2)));
}

TEST_CASE("a label outside the classes is refused before training") {
  auto d = data(4, 3);
  d.targets[1] = 3;
  CHECK(refusal(starling::model::softmax{}, d) ==
        "example 1 of data set 'tiny' has the label 3.000000, but its 3 classes are 0 to 2");
  d.targets.clear();
  CHECK(refusal(starling::model::softmax{}, d) == "data set 'tiny' has no examples to learn from");
}
