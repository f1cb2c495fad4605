#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/radio_options.hpp"
#include "actors/core/reports/run_result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::deploy {

/// Where the samples of an agent would not mean what the swarm's data do.
std::vector<std::string> agent_data_warnings(const radio_options& radio,
                                             const optimizers::data_split& data);

/// Names the firmware agents of which no update was used; empty if there is none.
std::string idle_agents_warning(const run_result& result);

/// Empty unless rounds have passed in which no board is known to have trained.
std::string untrained_rounds_warning(const run_result& result);

}  // namespace starling::deploy
