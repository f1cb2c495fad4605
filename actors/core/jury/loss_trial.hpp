#pragma once

#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "aggregation/options.hpp"
#include "optimizers/strategy.hpp"

namespace starling::actors {

/// Takes the `how.drop` contributions out of `heard` whose changes of `origin` do worst by `judge`,
/// and returns them as outvoted, with their loss and that of the worst one that stays. One always
/// stays.
///
/// Cost: one call of `judge` for each; with `leave_one_out`, `drop` times that, and the figures are
/// the loss with and without the contribution.
std::vector<refused_proposal> drop_by_loss(std::vector<messages::contribution>& heard,
                                           const messages::tensor& origin,
                                           const optimizers::evaluator& judge,
                                           const loss_options& how);

}  // namespace starling::actors
