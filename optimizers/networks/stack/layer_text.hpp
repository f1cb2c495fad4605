#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/networks/stack/chain.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

struct stack_options {
  activation_storage storage{};
  embedder_factory embedder{};  ///< None: there is no such layer.
};

/// Layers as people write them, each made for what the one before it says; docs/guides/networks.md
/// has the table. `outputs`: what `auto` stands for, and how many tokens there are.
///
/// Errors: one sentence with the place and text of the layer, and what is accepted.
messages::result<std::vector<std::unique_ptr<const layer>>, std::string> read_layers(
    std::span<const std::string> text, const layer_shape& inputs, std::size_t outputs,
    const stack_options& options = {});

}  // namespace starling::optimizers
