#pragma once

#include <string>

#include "optimizers/programs/statistics/results.hpp"

namespace starling::deploy {

/// The figures of the tables that have one, by their names.
std::string results_figures(const programs::program_results& results);

}  // namespace starling::deploy
