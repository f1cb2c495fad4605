#pragma once

#include <optional>
#include <vector>

#include "optimizers/inference/inputs/held_out_rows.hpp"

namespace starling::optimizers {

/// The positions of the rows of `scored` that a run has not trained on, in ascending order. Rows
/// are told apart by their inputs and targets.
///
/// `table` is today's table, read with the run's cohort; `scored` may be another cohort of it. Rows
/// that were appended since the run count as unseen, unless one of them repeats a trained row.
/// Returns nothing if the table does not begin with the rows of one of the splits.
std::optional<std::vector<std::size_t>> unseen_rows(const std::vector<held_out_split>& splits,
                                                    const dataset& table, const dataset& scored);

}  // namespace starling::optimizers
