#pragma once

#include <optional>
#include <string>
#include <vector>

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/core/models/layer_keywords.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The sizes of a decoder with the layers of GPT-2.
struct decoder_shape {
  std::size_t layers = 0;
  std::size_t width = 0;
  std::size_t heads = 0;
  std::size_t positions = 0;
  std::size_t inner = 4 * width;  ///< Units of a feed-forward layer.
  std::size_t vocabulary = 50'257;
  layer_keyword activation = layer_keyword::gelu;  ///< Or relu, or silu.

  bool operator==(const decoder_shape&) const = default;
};

/// One line of a decoder's stack.
struct decoder_line {
  layer_keyword keyword = layer_keyword::end;
  std::size_t size = 0;  ///< Heads or units; 0 for a layer that has neither.

  bool operator==(const decoder_line&) const = default;
};

/// What stands between its `tied` and the last `end`.
std::vector<decoder_line> decoder_body(const decoder_shape& shape);

/// Its layers, as `model.stack` has them.
std::vector<std::string> decoder_layers(const decoder_shape& shape);

/// The layers of a preset, or those that the options name; none for models that are made otherwise.
std::optional<std::vector<std::string>> layers_of(const starling::model::options& options);

/// How it holds what its way back needs.
activation_storage storage_of(const starling::model::options& options);

}  // namespace starling::optimizers
