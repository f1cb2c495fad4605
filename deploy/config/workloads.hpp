#pragma once

#include <cstdint>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

// The kinds of run, and the guarantees that one of them cannot give: see
// docs/reference/life-cycle.md. A new kind fails tests/integration/life_cycle until it has its
// rows.

namespace starling::deploy {

enum class workload_kind : std::uint8_t {
  native,
  script,
  member,
  trainer_actor,
  process,
  flower,
  split,
  program,
  search,
  reinforcement,
  boards,
};

enum class life_guarantee : std::uint8_t {
  read,
  start,
  majority,
  counts,
  save,
  agree,
  publish,
  end,
};

/// What a swarm file describes. Members, trainer actors and Flower apps are not in it, so their
/// files count as `native`.
workload_kind workload_kind_of(const swarm_options& options);

/// Whether the workload has declared that it cannot give this guarantee, at least in some runs.
bool is_excepted(workload_kind workload, life_guarantee guarantee);

/// The workloads, protections, places, topologies, guarantees and exceptions, as a JSON object.
std::string life_cycle_json();

}  // namespace starling::deploy
