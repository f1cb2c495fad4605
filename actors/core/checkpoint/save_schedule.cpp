#include "actors/core/checkpoint/save_schedule.hpp"

#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

bool in_lockstep(const swarm_options& o) {
  if (o.program.enabled()) return true;    // its parts wait for each other, whatever the links do
  if (o.has_shared_search()) return true;  // its journal is all its state
  if (o.split.enabled()) return true;      // each stage saves into files of its own
  const bool waits_for_all = o.rounds.mode == round_mode::synchronous && o.rounds.quorum >= 1 &&
                             o.coordination.mode != coordination_mode::vote;
  const bool all_work = o.rounds.sample >= 1 && o.population.spawn.empty() &&
                        o.population.retire.empty() && o.population.move.empty();
  const bool no_faults = o.faults.absent <= 0 && o.faults.slow == 0 && o.faults.absences.empty() &&
                         o.faults.crashes.empty() && o.adversaries.count == 0;
  return waits_for_all && all_work && no_faults && !transports::emulates(o.emulate);
}

bool saves_after(const plan& run, messages::round_number r) {
  if (run.keeps_every_round()) return true;
  return run.options.checkpoint.every > 0 && (run.checkpointed(r) || !in_lockstep(run.options));
}

}  // namespace starling::actors
