#pragma once

#include "optimizers/networks/network.hpp"
#include "optimizers/networks/stack/layer_text.hpp"

namespace starling::optimizers {

/// A network of `text`, as read_layers has it, for examples of this shape; see `inputs_of`.
///
/// Errors: those of read_layers.
messages::result<std::shared_ptr<const network>, std::string> build_network(
    std::span<const std::string> text, std::span<const std::size_t> shape, std::size_t features,
    std::size_t outputs, loss_kind loss, const stack_options& options = {});

}  // namespace starling::optimizers
