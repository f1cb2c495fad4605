#pragma once

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// Makes the figures of all hosts those of the result, so that every host reports the same. This
/// host's own become the metrics `host_loss` and `host_accuracy`. Does nothing where the hosts have
/// pooled none, or have all measured the same.
void take_pooled_figures(run_result& result);

}  // namespace starling::deploy
