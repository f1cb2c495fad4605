#pragma once

#include <vector>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/model_loader.hpp"

/// Predicts the sum of its four inputs, weighted with 1, 100, 1,000 and 10,000, so that the answer
/// shows each input. A missing first input is 7.
inline starling::optimizers::trained_model patient_model(
    const char* inputs = R"(["age","age missing","sex=f","sex=m"])") {
  starling::optimizers::safetensors_model file{
      {{"target", "cost"}, {"output", "linear"}},
      {{"layers.0.weight", 0, {1, 4}}, {"layers.0.bias", 4, {1}}},
      starling::messages::tensor(std::vector<float>{1, 100, 1'000, 10'000, 0})};
  if (inputs != nullptr) file.metadata["inputs"] = inputs;
  auto model = starling::optimizers::to_trained_model(file).value();
  model.schema.scaling.offset = {0, 0, 0, 0};
  model.schema.scaling.factor = {1, 1, 1, 1};
  model.schema.scaling.missing = {7, 0, 0, 0};
  return model;
}
