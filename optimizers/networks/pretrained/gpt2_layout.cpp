#include "optimizers/networks/pretrained/gpt2_layout.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/networks/network.hpp"

namespace starling::optimizers {

namespace {

/// Lists layers as `decoder_body` does, and notes the sizes of the last of each kind. Each call
/// returns false for a layer that GPT-2 cannot have.
struct gpt2_listing {
  decoder_shape& shape;
  std::vector<decoder_line>& lines;

  [[nodiscard]] bool add_all(const layer_kind::chain& all) const {
    return std::ranges::all_of(all.parts, [this](const layer_kind::chain::part& one) {
      return std::visit(*this, one.description.kind);
    });
  }
  [[nodiscard]] bool add(const decoder_line& line) const {
    lines.push_back(line);
    return true;
  }
  [[nodiscard]] bool add_activation(layer_keyword keyword, const layer_shape& inputs) const {
    shape.activation = keyword;
    shape.inner = inputs.channels;
    return add({keyword});
  }

  bool operator()(const layer_kind::residual& block) const {
    return add({layer_keyword::residual}) && add_all(block.body) && add({layer_keyword::end});
  }
  bool operator()(const layer_kind::attention& one) const {
    ++shape.layers;
    shape.heads = one.heads;
    return add({layer_keyword::attention, one.heads});
  }
  bool operator()(const layer_kind::linear& one) const {
    return add({layer_keyword::linear, one.units});
  }
  bool operator()(const layer_kind::low_rank& one) const { return (*this)(one.wide); }
  bool operator()(const layer_kind::layer_norm& /*one*/) const {
    return add({layer_keyword::layer_norm});
  }
  bool operator()(const layer_kind::gelu& one) const {
    return add_activation(layer_keyword::gelu, one.inputs);
  }
  bool operator()(const layer_kind::relu& one) const {
    return add_activation(layer_keyword::relu, one.inputs);
  }
  bool operator()(const layer_kind::silu& one) const {
    return add_activation(layer_keyword::silu, one.inputs);
  }
  bool operator()(const layer_kind::dropout& /*one*/) const { return true; }
  template <layer_kind::one_of<
      layer_kind::opaque, layer_kind::dense, layer_kind::tanh, layer_kind::convolution,
      layer_kind::max_pooling, layer_kind::mean_pooling, layer_kind::group_norm,
      layer_kind::batch_norm, layer_kind::planes, layer_kind::embedding,
      layer_kind::hashing_embedder, layer_kind::graph_attention, layer_kind::graph_pooling,
      layer_kind::graph_vertices, layer_kind::action_table, layer_kind::chain,
      layer_kind::tied_embedding>
                Kind>
  bool operator()(const Kind& /*other*/) const {
    return false;
  }
};

/// In the order of a network's parameters.
std::vector<std::string> gpt2_tensor_names(std::size_t layers) {
  constexpr std::array parts = {"ln_1", "attn.c_attn", "attn.c_proj",
                                "ln_2", "mlp.c_fc",    "mlp.c_proj"};
  std::vector<std::string> names{"wte.weight", "wpe.weight"};
  for (std::size_t i = 0; i < layers; ++i) {
    for (const char* part : parts) {
      const auto stem = "h." + std::to_string(i) + '.' + part;
      names.insert(names.end(), {stem + ".weight", stem + ".bias"});
    }
  }
  names.insert(names.end(), {"ln_f.weight", "ln_f.bias"});
  return names;
}

}  // namespace

std::optional<gpt2_layout> gpt2_layout_of(const model& of) {
  const auto* whole = dynamic_cast<const network*>(&of);
  if (whole == nullptr || whole->layers().size() != 1) return std::nullopt;
  const auto first = whole->layers().at(0).describe();
  const auto* tied = std::get_if<layer_kind::tied_embedding>(&first.kind);
  if (tied == nullptr) return std::nullopt;
  gpt2_layout out;
  out.shape.vocabulary = tied->words.tokens;
  out.shape.width = tied->words.width;
  out.shape.positions = tied->words.places;
  std::vector<decoder_line> lines;
  if (!gpt2_listing{out.shape, lines}.add_all(tied->body) || lines != decoder_body(out.shape))
    return std::nullopt;

  const auto names = gpt2_tensor_names(out.shape.layers);
  for (const auto& block : of.layout()) {
    if (block.name.find(".lora_") == std::string::npos) {
      out.tensors.push_back({names.at(out.tensors.size()), block});
    } else {  // they follow their layer's weight and bias
      out.tensors[out.tensors.size() - 2].adapters.push_back(block);
    }
  }
  return out;
}

}  // namespace starling::optimizers
