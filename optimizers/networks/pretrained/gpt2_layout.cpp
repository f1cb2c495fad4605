#include "optimizers/networks/pretrained/gpt2_layout.hpp"

#include <array>
#include <utility>

#include "optimizers/networks/layers/dropout.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/layers/text/low_rank.hpp"
#include "optimizers/networks/network.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::optimizers {

namespace {

/// Appends the layers as a swarm file has them, and notes the sizes of the last of each kind.
void list_layers(const chain& all, decoder_shape& shape, std::vector<std::string>& lines) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    const layer* one = &all.at(i);
    if (const auto* adapted = dynamic_cast<const low_rank*>(one)) one = &adapted->wide();
    if (dynamic_cast<const dropout*>(one) != nullptr) continue;
    if (const auto* joined = dynamic_cast<const residual*>(one)) {
      lines.emplace_back("residual");
      list_layers(joined->body(), shape, lines);
      lines.emplace_back("end");
    } else if (const auto* heads = dynamic_cast<const attention*>(one)) {
      ++shape.layers;
      shape.heads = heads->heads();
      lines.push_back("attention " + std::to_string(shape.heads));
    } else {
      const auto& name = lines.emplace_back(one->name());
      if (name != "gelu" && name != "relu" && name != "silu") continue;
      shape.activation = name;
      shape.inner = one->outputs().channels;
    }
  }
}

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
  const auto* tied = dynamic_cast<const tied_embedding*>(&whole->layers().at(0));
  if (tied == nullptr) return std::nullopt;
  const auto blocks = of.layout();
  gpt2_layout out;
  out.shape.vocabulary = blocks[0].shape[0];
  out.shape.width = blocks[0].shape[1];
  out.shape.positions = blocks[1].shape[0];
  std::vector<std::string> lines{decoder_layers(out.shape).front()};
  list_layers(tied->body(), out.shape, lines);
  lines.emplace_back("end");
  if (lines != decoder_layers(out.shape)) return std::nullopt;

  const auto names = gpt2_tensor_names(out.shape.layers);
  for (const auto& block : blocks) {
    if (block.name.find(".lora_") == std::string::npos) {
      out.tensors.push_back({names.at(out.tensors.size()), block});
    } else {  // they follow their layer's weight and bias
      out.tensors[out.tensors.size() - 2].adapters.push_back(block);
    }
  }
  return out;
}

}  // namespace starling::optimizers
