#pragma once

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// Sets `own.ledger` for a private run, unless the program has. A host's `--ledger` comes before
/// the swarm file's, and that before the default. Returns a remark, which may be empty.
///
/// Throws: invalid_swarm, where the host's flags do not fit the swarm's privacy, or where no ledger
/// can be written.
std::string choose_ledger(const swarm_options& options, const std::optional<host_flags>& host,
                          actors::plug_ins& own);

}  // namespace starling::deploy
