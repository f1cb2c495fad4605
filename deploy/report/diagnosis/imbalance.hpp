#pragma once

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/report/diagnosis/diagnosis.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::deploy {

/// Names the rarest class of which the model finds hardly any example, and the keys that help.
/// Finds nothing where there is no such class, or where other classes go unlearned as well.
diagnosis diagnose_imbalance(const held_out_figures& f, const swarm_options& options);

/// Whether some class is rare and the mean recall of the classes is above what guessing gives.
/// Accuracy says little then: finding a rare class costs more rows of the common one than it gains.
bool learned_despite_imbalance(const held_out_figures& f);

}  // namespace starling::deploy
