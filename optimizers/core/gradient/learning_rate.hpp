#pragma once

#include "messages/types/strong.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The learning rate in a round, from 1 on: a function of the round alone, so a run that goes on
/// from a checkpoint has the same.
///
/// The rate rises in equal parts over the warm-up, whose last round has the whole of it. Then, t
/// rounds after the first that has the whole of it, `step` is initial · gamma^⌊t / step_size⌋, and
/// `cosine` is eta_min + (initial − eta_min) · (1 + cos(π t / T)) / 2 for T rounds, the last of
/// which is t_max, and eta_min after them.
///
/// Papers: Loshchilov, Hutter, "SGDR", ICLR 2017 (cosine); Goyal et al., "Accurate, Large Minibatch
///         SGD", 2017 (warm-up).
float learning_rate(messages::round_number round, float initial,
                    const starling::strategy::rate_schedule& schedule);

}  // namespace starling::optimizers
