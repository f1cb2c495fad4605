#pragma once

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Whether every member finishes every round with the same inputs, whatever the timing. Then the
/// members' states after a round are all that a resumed run needs to end with the same bits.
[[nodiscard]] bool in_lockstep(const swarm_options& options);

/// Whether a member saves its state after its part in round `r`. In lockstep it does so when a
/// checkpoint is due; otherwise always, because it may be behind when the next one is.
[[nodiscard]] bool saves_after(const plan& run, messages::round_number r);

}  // namespace starling::actors
