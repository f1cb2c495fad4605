#pragma once

#include <vector>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/model_loader.hpp"

/// Takes the larger of `age` and `size` for its class, `young` or `big`.
inline starling::optimizers::safetensors_model sample_file() {
  using starling::messages::tensor;
  return {{{"inputs", R"(["age","size"])"},
           {"classes", R"(["young","big"])"},
           {"target", "kind"},
           {"activation", "relu"},
           {"output", "softmax"}},
          {{"layers.0.weight", 0, {2, 2}}, {"layers.0.bias", 4, {2}}},
          tensor(std::vector<float>{1, 0, 0, 1, 0, 0})};
}

/// Says 3 x + 1 in the scale that it learned in: price = 10 (3 x + 1) + 100.
inline starling::optimizers::safetensors_model sample_regression() {
  using starling::messages::tensor;
  return {{{"inputs", R"(["x"])"},
           {"target", "price"},
           {"output", "linear"},
           {"target_offset", "100"},
           {"target_factor", "0.1"}},
          {{"layers.0.weight", 0, {1, 1}}, {"layers.0.bias", 1, {1}}},
          tensor(std::vector<float>{3, 1})};
}
