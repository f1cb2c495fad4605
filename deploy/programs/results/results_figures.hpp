#pragma once

#include <string>

#include "optimizers/programs/statistics/results.hpp"

namespace starling::deploy {

/// The figures of the tables named coefficients, survival, histogram, importance and components.
std::string results_figures(const programs::program_results& results);

}  // namespace starling::deploy
