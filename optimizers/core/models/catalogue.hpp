#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/networks/network.hpp"
#include "optimizers/networks/stack/layer_text.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The model that `options` names, for data like `train`. A first or last layer of 0 units gets as
/// many as these have inputs or classes.
///
/// Errors: one sentence when the layers, the labels or the kind of model do not fit the data.
messages::result<std::shared_ptr<const model>, std::string> make_model(
    const starling::model::options& options, const dataset& train,
    const embedder_factory& embedder = {});

/// A network of `text`, as read_layers has it, for examples of this shape; see `inputs_of`.
///
/// Errors: those of read_layers.
messages::result<std::shared_ptr<const network>, std::string> build_network(
    std::span<const std::string> text, std::span<const std::size_t> shape, std::size_t features,
    std::size_t outputs, loss_kind loss, const stack_options& options = {});

/// Lets the data decide on the first and the last layer, as a table does, whose columns nobody
/// should have to count. Says what it changed; nothing where the layers fit.
std::optional<std::string> fit_layers(starling::model::options& options, const dataset& train);

}  // namespace starling::optimizers
