#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace starling::actors::federation {

/// See docs/protocols/federation.md.
enum class federation_invariant : unsigned char {
  approved_start,
  gated_release,
  budget_kept,
  decision_kept,
  nothing_lost,
  model_delivered,
  run_ends,
  granted_access,
  assertion
};
std::string_view to_string(federation_invariant broken);

/// Tests remove one guard at the cores' edges, to show that an invariant notices.
enum class removed_guard : unsigned char {
  none,
  approval,
  gate,
  spending,
  rosters,
  stops,
  denials,
  hub_store,
  finished_runs,
  reports,
  causes,
  retries,
  grants,
  record,
  record_heads,
  receipts
};

struct federation_outcome {
  std::map<federation_invariant, std::string> violations;
  std::map<std::string, std::uint64_t> counts;  ///< Of faults, and of runs by their last state.
  std::string trace;  ///< The logs of the hub and the sites, and the faults.
};

/// Runs the real cores of a hub and its sites on virtual time, with faults drawn from the seed.
federation_outcome simulate_federation(std::uint64_t seed,
                                       removed_guard removed = removed_guard::none);

}  // namespace starling::actors::federation
