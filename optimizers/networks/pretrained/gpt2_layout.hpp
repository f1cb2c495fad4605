#pragma once

#include <optional>
#include <string>
#include <vector>

#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::optimizers {

/// Where a network holds one tensor of GPT-2. Both store matrices as inputs × outputs.
struct gpt2_tensor {
  std::string name;  ///< Without the prefix "transformer.": "h.0.attn.c_attn.weight".
  parameter_block block;
  /// Empty, or LoRA's A (inputs × rank) and B (rank × outputs), whose product is added.
  std::vector<parameter_block> adapters{};
};

struct gpt2_layout {
  decoder_shape shape;
  std::vector<gpt2_tensor> tensors;
};

/// Returns nothing unless `of` has the layers of `decoder_layers`, apart from dropout and LoRA.
std::optional<gpt2_layout> gpt2_layout_of(const model& of);

}  // namespace starling::optimizers
