#pragma once

#include <memory>

#include "actors/core/plan/prepared.hpp"
#include "optimizers/core/data/partition.hpp"
#include "optimizers/core/models/partial_model.hpp"

// What federated learning adds to a plan of learners. All throw invalid_swarm.

namespace starling::actors {

/// The library's learner with all that the strategy asks for. Where something else travels than the
/// model, `out` is told: its initial tensor, its dimension and what is learned together.
learner_factory library_learner(prepared& out, const strategy::gradient& how,
                                std::shared_ptr<const optimizers::shares> shares);

/// Adds fragments, overlap and compression to the strategy of a node with so many samples.
using exchange_wrapper = std::function<std::unique_ptr<optimizers::strategy>(
    std::unique_ptr<optimizers::strategy>, messages::node_id, messages::sample_count)>;
/// Plans the section `exchange`. `run` needs its dimension.
/// `of_clients`: proposals have the numbers of samples, and running statistics are not compressed.
exchange_wrapper plan_exchange(plan& run, bool of_clients = false);

/// The share of all members that is in one combination; among peers each counts itself in.
float share_drawn(const plan& run);

/// Returns what `strategy.personal` leaves to share. `run.initial` becomes that part.
std::shared_ptr<const optimizers::partial_model> keep_at_home(
    plan& run, const std::shared_ptr<const optimizers::model>& whole,
    const std::vector<std::string>& names);

/// Any learner, with fragments, overlap and compression as `exchange` says.
learner_factory with_exchange(plan& run, learner_factory learner);

/// Plans `aggregation.by_loss`.
void add_validation(prepared& out);

/// Throws unless each of `parts` is in the name of some of the model's parameters.
void check_names(const optimizers::model& of, const std::vector<std::string>& parts,
                 const char* key);

}  // namespace starling::actors
