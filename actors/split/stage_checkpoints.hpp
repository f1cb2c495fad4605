#pragma once

#include "actors/core/reports/member_report.hpp"
#include "actors/split/stage_context.hpp"

// A stage saves each block by itself, so that a run can resume with another cut.

namespace starling::actors {

/// The complete ones up to this round, ascending.
std::vector<messages::stage_checkpoint> checkpoints_of(const stage_context& of,
                                                       std::uint64_t round_max);

/// `closed`: the node's report, with its state. Removes the checkpoints that nobody can need.
void save_stage(stage_context& of, messages::stage_checkpoint as,
                const messages::tensor& parameters, member_report& closed);

/// Restores the optimizer. Returns the node's state, and in `model` the parameters.
member_report restore_stage(stage_context& of, messages::stage_checkpoint from);

}  // namespace starling::actors
