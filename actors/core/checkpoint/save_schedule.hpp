#pragma once

#include <functional>
#include <memory>

#include "actors/core/checkpoint/save_pace_driver.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Whether every member finishes every round with the same inputs, whatever the timing. Then the
/// members' states after a round are all that a resumed run needs to end with the same bits.
[[nodiscard]] bool in_lockstep(const swarm_options& options);

/// The pace of a run that writes checkpoints. Null where its workload chooses the rounds itself,
/// and where one process with costly states has turned `checkpoint.automatic` off.
[[nodiscard]] std::shared_ptr<save_pace> pace_of(const plan& run,
                                                 std::function<messages::time_point()> clock);

/// `run.pace`, or null while a background writer chooses the rounds.
[[nodiscard]] save_pace* active_pace(const plan& run);

/// Whether a checkpoint of round `r` is due, or may be wanted later.
[[nodiscard]] bool is_kept(const plan& run, messages::round_number r);

/// Whether a member that has last saved after round `saved` saves its state after its part in round
/// `r`. Out of lockstep it does so always with `checkpoint.every`, because it may be behind when
/// the next checkpoint is due.
[[nodiscard]] bool saves_after(const plan& run, messages::round_number r,
                               messages::round_number saved = {});

/// Whether members report their models after a round that is not evaluated, for a stop before the
/// first evaluation.
[[nodiscard]] bool reports_unevaluated_model(const plan& run, messages::round_number r);

}  // namespace starling::actors
