#pragma once

#include <limits>

#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

/// Returns a round without what was measured on held-out rows or by clients, none of which has
/// noise. Metrics pages and the live page of a private run show only this.
[[nodiscard]] inline round_report without_local_figures(round_report round) {
  for (double* figure :
       {&round.loss, &round.accuracy, &round.loss_min, &round.loss_max, &round.loss_median,
        &round.accuracy_min, &round.accuracy_max, &round.train_loss}) {
    *figure = std::numeric_limits<double>::quiet_NaN();
  }
  round.metrics.clear();
  return round;
}

}  // namespace starling::actors
