#pragma once

#include <string>

#include "deploy/experiments/sweep/sweep_results.hpp"

namespace starling::deploy {

/// One self-contained page: for each varied key the loss of every run by its value, the best runs
/// round by round, and a table that leads to each run's own page.
std::string sweep_page(const sweep& s);

}  // namespace starling::deploy
