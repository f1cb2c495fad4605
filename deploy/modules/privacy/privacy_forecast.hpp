#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"

namespace starling::deploy {

/// What a user is told before a private run begins.
struct privacy_forecast {
  std::string plan;  ///< The epsilon at the end, the noise, and the ledger.
  std::vector<std::string> warnings;
};

/// Both are empty where the run is not private.
/// `from_model`: the run starts from a trained model.
[[nodiscard]] privacy_forecast forecast_privacy(const actors::plan& run, bool from_model = false);

}  // namespace starling::deploy
