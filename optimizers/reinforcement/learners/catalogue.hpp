#pragma once

#include <cstdint>
#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

namespace starling::optimizers {

/// The learner that the options name. Its policy has the shape that `policy_shape_for` gives.
std::unique_ptr<strategy> make_reinforcement_learner(const starling::strategy::reinforcement& how,
                                                     reinforcement_task task);

/// The most memory that one learner needs for its rollout or replay buffer and one batch, in bytes.
std::uint64_t experience_bytes(const starling::strategy::reinforcement& how, const policy& learned);

}  // namespace starling::optimizers
