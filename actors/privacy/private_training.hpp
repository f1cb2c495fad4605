#pragma once

#include "actors/core/plan/prepared.hpp"
#include "actors/core/reports/run_result.hpp"

// Each function is for plans whose options ask for privacy, and throws invalid_swarm.

namespace starling::actors {

/// Derives the noise, reads the ledger and sets `run.privacy`.
void open_privacy_account(plan& run, const plug_ins& own);

/// Row level: returns a factory whose learners see their rows only through noisy gradients.
[[nodiscard]] learner_factory with_row_privacy(prepared& out, const optimizers::model& learned,
                                               const strategy::gradient& how,
                                               learner_factory learner);

/// Row level, for clients with `dimension` parameters that compute their own gradients.
void add_client_privacy(plan& run, std::size_t dimension);

/// Member level: installs the noisy rule, and charges each update before it is computed.
void add_member_privacy(plan& run);

/// Adds the privacy summary to a result, and says so where the budget ended the run.
void complete_private_result(privacy_account& account, run_result& result);

}  // namespace starling::actors
