#pragma once

#include <memory>

#include "actors/plan/prepared.hpp"
#include "optimizers/datasets/partition.hpp"

// What federated learning adds to a plan of learners. All throw invalid_swarm.

namespace starling::actors {

/// The library's learner with all that the strategy asks for. Where something else travels than the
/// model, `out` is told: its initial tensor, its dimension and what is learned together.
learner_factory library_learner(prepared& out, const strategy::gradient& how,
                                std::shared_ptr<const optimizers::shares> shares);

/// Any learner, with fragments, overlap and compression as `exchange` says.
learner_factory with_exchange(plan& run, learner_factory learner);

/// Plans `aggregation.by_loss`.
void add_validation(prepared& out);

/// Throws unless each of `parts` is in the name of some of the model's parameters.
void check_names(const optimizers::model& of, const std::vector<std::string>& parts,
                 const char* key);

}  // namespace starling::actors
