#include "actors/core/checkpoint/save_schedule.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

namespace {

bool has_small_states(const plan& run) {
  constexpr std::size_t nodes_max = 1024;
  constexpr std::size_t parameters_max = std::size_t{1} << 22U;
  return run.nodes_here() <= nodes_max && run.nodes_here() * run.dimension <= parameters_max;
}

}  // namespace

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

std::shared_ptr<save_pace> pace_of(const plan& run, std::function<messages::time_point()> clock) {
  using namespace std::chrono_literals;
  const auto& o = run.options;
  if (!o.checkpoint.enabled() || run.program || run.split || run.search) return nullptr;
  if (!o.checkpoint.automatic && !run.home && (run.external || !has_small_states(run)))
    return nullptr;
  save_pace_options pace{.interval = o.checkpoint.interval, .allowance = 50ms};
  // A stop cannot wait for a round that needs other hosts or an external member's next call.
  if ((run.home || run.external) && has_small_states(run)) pace.allowance = 5s;
  // Parameters and two moments in float32, at the pace of a temporary file.
  constexpr double seconds_per_parameter = 12 / 0.5e9;
  if (!has_small_states(run)) {
    pace.copy_seconds_guess =
        seconds_per_parameter * static_cast<double>(run.nodes_here() * run.dimension);
    pace.write_seconds_guess = 3 * pace.copy_seconds_guess;  // with hashes, and flushed
  }
  // No other host can give a root its moments and reputations back.
  if (run.home && run.graph->aggregators() > 0 && !run.root_elsewhere() &&
      (run.server || run.books))
    pace.interval = 0s;
  // A round that is repeated would spend privacy twice, or be refused its secure sum.
  if (o.privacy.enabled() || o.secure_aggregation.enabled)
    pace = {.interval = 0s, .write_share = 0.08, .copy_share = 1};
  if (!o.checkpoint.automatic) pace.interval.reset();
  return std::make_shared<save_pace>(pace, std::move(clock));
}

save_pace* active_pace(const plan& run) {
  return run.pace && run.counters->next_checkpoint == 0 ? run.pace.get() : nullptr;
}

bool is_kept(const plan& run, messages::round_number r) {
  const auto* pace = active_pace(run);
  return (pace != nullptr && pace->keeps(r)) || run.checkpointed(r);
}

bool saves_after(const plan& run, messages::round_number r, messages::round_number saved) {
  if (const auto* pace = active_pace(run); pace != nullptr && pace->keeps(saved, r)) return true;
  return run.options.checkpoint.every > 0 && (run.checkpointed(r) || !in_lockstep(run.options));
}

bool reports_unevaluated_model(const plan& run, messages::round_number r) {
  const auto every = run.options.evaluation.every;
  if (run.evaluated(r) || (every != 0 && r.value > every) || run.best_wins() || run.split)
    return false;
  // Among peers the monitor holds a model of each.
  return run.graph->aggregators() > 0 || has_small_states(run) || (run.pace && is_kept(run, r));
}

}  // namespace starling::actors
