#include "optimizers/core/models/zoo.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("presets are layers, and so is what a file names") {
  CHECK(layers_of(starling::model::network{{"relu"}}) == std::vector<std::string>{"relu"});
  CHECK(layers_of(starling::model::cnn_small{})->front() == "conv 32");
  CHECK(layers_of(starling::model::resnet_8{})->size() == 29);
  CHECK(layers_of(starling::model::transformer_tiny{})->size() == 43);
  CHECK_FALSE(layers_of(starling::model::softmax{}));
}
