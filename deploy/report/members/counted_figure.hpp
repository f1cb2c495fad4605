#pragma once

#include <set>
#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// How much each node counted: in the run as a bar, over its rounds as a line. Of many nodes all
/// adversaries, as far as they fit, and those that counted least. Empty where nobody counted.
/// `seats`: the names of the hosts that are seats for guests.
std::string counted_figure(const run_result& result, const std::set<std::string>& seats = {});

}  // namespace starling::deploy
