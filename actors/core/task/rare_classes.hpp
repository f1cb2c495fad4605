#pragma once

#include <memory>

#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::actors {

/// Whether the strategy's class weights need the class counts of all sites.
bool balances_classes(const swarm_options& o);

/// The model with `strategy.class_weights` and `evaluation.threshold` applied; `plain` itself where
/// neither is set. Notes the threshold and a remark in `data`.
///
/// Throws: invalid_swarm, where the data have no classes or not the one that is named.
std::shared_ptr<const optimizers::model> for_rare_classes(
    std::shared_ptr<const optimizers::model> plain, const swarm_options& o,
    optimizers::data_split& data);

}  // namespace starling::actors
