#pragma once

#include "actors/core/plan/plan.hpp"
#include "optimizers/core/data/dataset.hpp"

// Where the split into training and held-out rows is drawn from their number, a checkpoint records
// a fingerprint of each held-out row, which does not depend on the scaling. After a change of the
// data only those rows are held out; a row that is not recognised is trained on.

namespace starling::actors {

/// Divides `data` as the run of `from` did, if there is one, and adds the record to the notes of
/// the run's checkpoints.
void keep_held_out_rows(plan& run, optimizers::data_split& data, const checkpoint* from);

}  // namespace starling::actors
