#include "deploy/report/model_summary.hpp"

#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "optimizers/core/kernels/products/weight_products.hpp"
#include "optimizers/networks/network.hpp"

namespace starling::deploy {

namespace {

using lines = std::vector<std::vector<std::string>>;

std::string operations(double flops) {
  return flops == 0 ? "" : describe(measure::count, flops);
}

lines of_layers(const optimizers::network& of) {
  lines all{{"layer", "output", "parameters", "operations"},
            {"inputs", optimizers::to_string(of.inputs()), "", ""}};
  const auto& layers = of.layers();
  for (std::size_t i = 0; i < layers.size(); ++i) {
    const auto& one = layers.at(i);
    all.push_back({one.name(), optimizers::to_string(one.outputs()), grouped(one.dimension()),
                   operations(one.flops())});
  }
  all.push_back({"together", "", grouped(of.dimension()), operations(layers.flops())});
  return all;
}

/// Each weight is used once for an example.
lines of_blocks(const optimizers::model& of) {
  lines all{{"block", "shape", "parameters", "operations"}};
  double flops = 0;
  for (const auto& block : of.layout()) {
    std::string shape;
    for (const auto extent : block.shape) {
      shape += (shape.empty() ? "" : " × ") + std::to_string(extent);
    }
    const double own = block.shape.size() == 2 ? 2 * static_cast<double>(block.size()) : 0;
    flops += own;
    all.push_back({block.name, shape, grouped(block.size()), operations(own)});
  }
  all.push_back({"together", "", grouped(of.dimension()), operations(flops)});
  return all;
}

/// Under `model.precision: bf16` the products depend on the processor; otherwise this is empty.
std::string note_on_products(const optimizers::activation_storage& storage) {
  if (storage.halves != optimizers::kernels::half_format::bf16) return "";
  if (storage.products == optimizers::kernels::product_path::float32) {
    return "\nbf16: products stay in float32, because this processor lacks AVX-512 BF16\n";
  }
  return std::string("\nbf16: linear, attention and tied layers multiply in ") +
         name_of(storage.products) + "\n";
}

}  // namespace

std::string summary_of(const optimizers::model& of) {
  const auto* network = dynamic_cast<const optimizers::network*>(&of);
  if (network == nullptr) return text_table(of_blocks(of));
  return text_table(of_layers(*network)) + note_on_products(network->layers().storage());
}

}  // namespace starling::deploy
