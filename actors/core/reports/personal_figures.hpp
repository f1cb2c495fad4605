#pragma once

#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

/// The mean over the nodes' held-out examples, and the range; nothing changes if they have none.
void take_personal_figures(const std::vector<personal_result>& all, round_report& into);
/// The same for the result's own personal models.
void take_personal_figures(run_result& result);

}  // namespace starling::actors
