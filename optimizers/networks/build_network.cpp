#include "optimizers/networks/build_network.hpp"

#include "optimizers/core/models/picture_inputs.hpp"
#include "optimizers/networks/layers/picture/planes.hpp"

namespace starling::optimizers {

messages::result<std::shared_ptr<const network>, std::string> build_network(
    std::span<const std::string> text, std::span<const std::size_t> shape, std::size_t features,
    std::size_t outputs, loss_kind loss, const stack_options& options) {
  const auto inputs = inputs_of(shape, features);
  auto layers = read_layers(text, inputs.shape, outputs, options);
  if (!layers) return messages::failure{layers.error()};
  if (inputs.planes) layers->insert(layers->begin(), std::make_unique<planes>(inputs.shape));
  return std::make_shared<const network>(inputs.shape, *std::move(layers), loss, options.storage);
}

}  // namespace starling::optimizers
