#pragma once

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// Keeps the examples of the reported figures from deciding anything, where the data have no
/// validation examples.
///
/// As `evaluation.validate` says, half of each site's held-out examples move to
/// `out.data.validation`. Otherwise `aggregation.by_loss` gets those that `evaluation.samples`
/// leaves, or else half of those of each site and class. It reads `out.validation`.
void split_off_validation(prepared& out);

/// The data with only those held-out examples that `evaluation.samples` asks for. Built-in digits,
/// which are in a random order, and the data of a stored run stay whole: their first ones count.
[[nodiscard]] optimizers::data_split evaluated_part(const optimizers::data_split& data,
                                                    const swarm_options& options);

}  // namespace starling::actors
