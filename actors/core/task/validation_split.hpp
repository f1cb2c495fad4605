#pragma once

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// For `aggregation.by_loss`: moves half of the held-out examples of each site and class into
/// `out.validation`, unless `evaluation.samples` sets some aside. The reported figures then come
/// from examples that have not selected any update.
void split_off_validation(prepared& out);

}  // namespace starling::actors
