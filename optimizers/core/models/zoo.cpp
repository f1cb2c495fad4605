#include "optimizers/core/models/zoo.hpp"

#include <variant>

#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/products/weight_products.hpp"

namespace starling::optimizers {

namespace {

using text = std::vector<std::string>;

/// He et al. 2016, figure 2: two convolutions whose inputs are added.
void add_block(const std::string& first, const std::string& second, text& to) {
  for (const auto& line :
       {std::string("residual"), first, std::string("group_norm"), std::string("relu"), second,
        std::string("group_norm"), std::string("end"), std::string("relu")}) {
    to.push_back(line);
  }
}

text of_resnet() {
  text all{"conv 16", "group_norm", "relu"};
  add_block("conv 16", "conv 16", all);
  add_block("conv 32 3 stride 2", "conv 32", all);
  add_block("conv 64 3 stride 2", "conv 64", all);
  all.insert(all.end(), {"mean_pool", "dense auto"});
  return all;
}

/// Normalised before each part, not behind it (Radford et al. 2019).
text of_transformer() {
  text all{"embed 128"};
  for (int i = 0; i < 4; ++i) {
    all.insert(all.end(), {"residual", "layer_norm", "attention 4", "end", "residual", "layer_norm",
                           "linear 512", "gelu", "linear 128", "end"});
  }
  all.insert(all.end(), {"layer_norm", "linear auto"});
  return all;
}

}  // namespace

std::vector<decoder_line> decoder_body(const decoder_shape& shape) {
  using word = layer_keyword;
  std::vector<decoder_line> all;
  for (std::size_t i = 0; i < shape.layers; ++i) {
    all.insert(all.end(),
               {{word::residual}, {word::layer_norm}, {word::attention, shape.heads}, {word::end}});
    all.insert(all.end(), {{word::residual},
                           {word::layer_norm},
                           {word::linear, shape.inner},
                           {shape.activation},
                           {word::linear, shape.width},
                           {word::end}});
  }
  all.push_back({word::layer_norm});
  return all;
}

text decoder_layers(const decoder_shape& shape) {
  const auto with = [](const char* what, std::size_t number) {
    return what + std::to_string(number);
  };
  text all{with("tied ", shape.width) + with(" positions ", shape.positions) +
           with(" vocabulary ", shape.vocabulary)};
  for (const auto& [keyword, size] : decoder_body(shape)) {
    all.push_back(to_string(keyword) + (size == 0 ? "" : with(" ", size)));
  }
  all.emplace_back("end");
  return all;
}

std::optional<text> layers_of(const starling::model::options& options) {
  if (const auto* said = std::get_if<starling::model::network>(&options)) return said->stack;
  if (std::holds_alternative<starling::model::cnn_small>(options)) {
    // Of the largest only one has to pass the ReLU: the same function, for a quarter of the work.
    return text{"conv 32", "max_pool",  "relu", "conv 64",   "max_pool",
                "relu",    "dense 128", "relu", "dense auto"};
  }
  if (std::holds_alternative<starling::model::resnet_8>(options)) return of_resnet();
  if (std::holds_alternative<starling::model::transformer_tiny>(options)) return of_transformer();
  if (std::holds_alternative<starling::model::gpt_small>(options))
    return decoder_layers({6, 256, 8, 512});
  if (std::holds_alternative<starling::model::gpt_medium>(options)) {
    return decoder_layers({12, 768, 12, 1'024});
  }
  if (std::holds_alternative<starling::model::gpt_large>(options)) {
    return decoder_layers({24, 1'024, 16, 2'048});
  }
  return std::nullopt;
}

activation_storage storage_of(const starling::model::options& options) {
  using starling::model::precision;
  return std::visit(
      [](const auto& one) {
        activation_storage out;
        if constexpr (requires { one.recompute; }) {
          out.recompute = one.recompute;
          if (one.precision == precision::fp16) out.halves = kernels::half_format::fp16;
          if (one.precision == precision::bf16) {
            out.halves = kernels::half_format::bf16;
            out.products = kernels::fastest_bf16_path();
          }
        }
        return out;
      },
      options);
}

}  // namespace starling::optimizers
