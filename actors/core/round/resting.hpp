#pragma once

#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/strong.hpp"

namespace starling::actors {

/// The score of a private node whose budget is spent; a trained private update has 0. Such a node
/// still claims its rows, or the noise of a small site would enter the mean at full weight.
inline constexpr double resting_score = -1;

/// Whether an update with these claims counts as a round of training.
[[nodiscard]] inline bool is_trained(const swarm_options& options, messages::sample_count samples,
                                     double score) {
  return samples.value > 0 && !(options.privacy.enabled() && score == resting_score);
}

}  // namespace starling::actors
