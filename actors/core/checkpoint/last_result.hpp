#pragma once

#include <optional>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

/// Where validation examples have judged the rounds, gives the result the figures of the test set.
void take_test_figures(const plan& run, run_result& result);

/// A note that the reader of a checkpoint of the last round adds if only the result is wanted.
inline constexpr const char* result_wanted_note = "result_wanted";

/// The result that `run.resumed` holds, if it has that note. It has no rounds and no signatures.
/// None if the checkpoint lacks a part of it: a large model, the nodes' own models where they
/// differ, or what a private run reports.
std::optional<run_result> result_in_checkpoint(const plan& run);

}  // namespace starling::actors
