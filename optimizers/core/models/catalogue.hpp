#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/options.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

/// The model that `options` names, for data like `train`. A first or last layer of 0 units gets as
/// many as these have inputs or classes.
///
/// Errors: one sentence when the layers, the labels or the kind of model do not fit the data.
messages::result<std::shared_ptr<const model>, std::string> make_model(
    const starling::model::options& options, const dataset& train,
    const embedder_factory& embedder = {});

/// Lets the data decide on the first and the last layer, as a table does, whose columns nobody
/// should have to count. Says what it changed; nothing where the layers fit.
std::optional<std::string> fit_layers(starling::model::options& options, const dataset& train);

/// Says what `train` needs, unless a last layer with so many `outputs` fits it.
std::optional<std::string> misfit_of_outputs(std::size_t outputs, const dataset& train);

}  // namespace starling::optimizers
