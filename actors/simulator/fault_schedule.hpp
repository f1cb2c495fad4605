#pragma once

#include "actors/simulator/scenario.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

/// Adds faults to a scenario that has its swarm. Each kind is left out of most scenarios: with all
/// of them at once, few runs would get past their first rounds.
///
/// No node crashes more often than `supervision.restarts_max` allows.
void draw_fault_schedule(scenario& drawn, messages::random_source& random);

/// Adds links, clocks, audit logs, bans, guests and backup roots to a scenario on hosts.
void draw_deployment(scenario& drawn, messages::random_source& random);

/// On half of the seeds with hosts: the majority rule, longer runs, and hosts that stop, move, and
/// are replaced, added or removed. It has a random stream of its own.
void draw_healing(scenario& drawn);

/// In place of that, for hosts that get the defaults: a run that outlasts several saves. In half of
/// them, all hosts are killed or stopped at once, and return.
void draw_life_cycle(scenario& drawn);

}  // namespace starling::actors
