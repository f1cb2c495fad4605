#pragma once

#include <memory>
#include <string>

#include "optimizers/core/model_files/model_metadata.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// The metadata that stand in for the layers of a model that a program has brought along: `output`,
/// `features`, `outputs` and `shape`.
model_metadata notes_on_sizes(const dataset& train);

/// Where swarm files can name such a model: `own_model`, which is their `model` section, and
/// `own_model_check`, by which a different implementation is noticed.
model_metadata notes_on_own_model(const optimizers::model& learned, const std::string& section);

/// Whether `rebuilt` computes another loss than the model of these metadata did.
bool differs_from_trained(const optimizers::model& rebuilt, const model_metadata& metadata);

/// The same classifier as a `predictor`: it predicts the class for which `evaluate` counts the
/// example as right, or else gives the lowest loss. It has no probabilities.
///
/// Cost: one call of `evaluate` for each example and class.
std::shared_ptr<const optimizers::model> predicting_by_loss(
    std::shared_ptr<const optimizers::model> classifier, std::size_t classes);
/// The model that was given to `predicting_by_loss`; any other is returned as it is.
const optimizers::model& without_predictor(const optimizers::model& model);

}  // namespace starling::optimizers
