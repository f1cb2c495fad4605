#pragma once

// `model.hpp` only declares this: include it from sources, not headers.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// What a model is, as data: enough to compute it without its class. It must not outlive the model.
struct model_description {
  struct block {
    parameter_block parameters;  ///< Its offset counts among all that `layers` have.
    bool is_fixed = false;       ///< The model's own parameters are the others, in order.
  };

  layer_kind::chain layers;
  std::size_t features = 0;
  std::size_t places = 1;   ///< More than one: a text, with the next token as each place's target.
  std::size_t outputs = 0;  ///< At each place.
  loss_kind loss = loss_kind::cross_entropy;
  std::vector<block> blocks{};
  messages::tensor fixed{};            ///< Shape: all that `layers` have; empty if none is fixed.
  std::vector<float> class_weights{};  ///< As `batch::class_weights`.
  decision_threshold threshold{};      ///< Decides the accuracy.
  /// The `layer::step::seed` that `model::gradient` takes; empty where nothing is drawn.
  std::function<std::uint64_t(std::span<const float> parameters, const batch&)> seed_of{};
};

}  // namespace starling::optimizers
