#include "optimizers/inference/decoding/decoder_steps.hpp"

#include <utility>

#include "optimizers/networks/layers/dropout.hpp"
#include "optimizers/networks/layers/picture/batch_norm.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "optimizers/networks/layers/text/layer_norm.hpp"
#include "optimizers/networks/layers/text/low_rank.hpp"
#include "optimizers/networks/layers/text/silu.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::optimizers {

namespace {

using step_list = std::vector<decoder_step::any>;

decoder_step::embed embed_step(const embedding& table, std::size_t offset) {
  const auto tokens = table.layout().front();
  return {offset, tokens.shape[0], tokens.shape[1]};
}

/// None unless `one` is a `linear`, with or without an adapter, or a convolution that equals one.
std::optional<decoder_step::affine> affine_step(const layer& one, std::size_t inputs,
                                                std::size_t offset) {
  decoder_step::affine step{offset, inputs, one.outputs().channels};
  if (const auto* adapted = dynamic_cast<const low_rank*>(&one)) {
    step.rank = adapted->rank();
    return step;
  }
  if (const auto* filters = dynamic_cast<const convolution*>(&one)) {
    const auto& how = filters->details();
    if (how.kernel == 1 && how.stride == 1 && how.groups == 1) return step;
  }
  if (dynamic_cast<const linear*>(&one) != nullptr) return step;
  return std::nullopt;
}

/// The same layer for one position; null unless it is one of the listed kinds.
template <class Kind, class... Others>
std::shared_ptr<const layer> for_one_position(const layer& one) {
  if (dynamic_cast<const Kind*>(&one) != nullptr) {
    return std::make_shared<const Kind>(layer_shape{1, 1, one.outputs().channels});
  }
  if constexpr (sizeof...(Others) > 0) return for_one_position<Others...>(one);
  return nullptr;
}

bool append_chain(const chain& layers, std::size_t inputs, std::size_t offset, step_list& steps);

bool append_residual(const residual& block, std::size_t inputs, std::size_t offset,
                     step_list& steps) {
  steps.emplace_back(decoder_step::begin_residual{});
  if (!append_chain(block.body(), inputs, offset, steps)) return false;
  decoder_step::end_residual end;
  if (block.shortcut() != nullptr) {
    end.shortcut = affine_step(*block.shortcut(), inputs, offset + block.body().dimension());
    if (!end.shortcut) return false;
  }
  steps.emplace_back(end);
  return true;
}

bool append_layer(const layer& one, std::size_t inputs, std::size_t offset, step_list& steps) {
  if (const auto* block = dynamic_cast<const residual*>(&one)) {
    return append_residual(*block, inputs, offset, steps);
  }
  if (const auto* tied = dynamic_cast<const tied_embedding*>(&one)) {
    const auto table = embed_step(tied->words(), offset);
    steps.emplace_back(table);
    const std::size_t body = offset + tied->words().dimension();
    if (!append_chain(tied->body(), table.width, body, steps)) return false;
    steps.emplace_back(decoder_step::unembed{table});
  } else if (const auto* table = dynamic_cast<const embedding*>(&one)) {
    steps.emplace_back(embed_step(*table, offset));
  } else if (const auto* heads = dynamic_cast<const attention*>(&one)) {
    steps.emplace_back(decoder_step::affine{offset, inputs, 3 * inputs});
    steps.emplace_back(decoder_step::attend{heads->heads(), inputs});
    steps.emplace_back(decoder_step::affine{offset + (inputs + 1) * 3 * inputs, inputs, inputs});
  } else if (const auto product = affine_step(one, inputs, offset)) {
    steps.emplace_back(*product);
  } else if (auto narrow = for_one_position<layer_norm, gelu, silu, relu, batch_norm>(one)) {
    steps.emplace_back(decoder_step::pointwise{offset, std::move(narrow)});
  } else {
    return dynamic_cast<const dropout*>(&one) != nullptr;  // which only acts in training
  }
  return true;
}

bool append_chain(const chain& layers, std::size_t inputs, std::size_t offset, step_list& steps) {
  for (std::size_t i = 0; i < layers.size(); ++i) {
    const layer& one = layers.at(i);
    if (!append_layer(one, inputs, offset, steps)) return false;
    inputs = one.outputs().channels;
    offset += one.dimension();
  }
  return true;
}

}  // namespace

std::optional<std::vector<decoder_step::any>> decoder_steps(const network& decoder) {
  step_list steps;
  if (!decoder.reads_text() || !append_chain(decoder.layers(), 1, 0, steps)) return std::nullopt;
  return steps;
}

}  // namespace starling::optimizers
