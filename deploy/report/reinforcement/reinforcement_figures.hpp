#pragma once

#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// The return and the success rate over the rounds, the fleet's replay, and the other metrics.
std::string reinforcement_figures(const run_result& result);

}  // namespace starling::deploy
