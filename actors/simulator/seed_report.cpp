#include "actors/simulator/seed_report.hpp"

namespace starling::actors {

void simulation_summary::add(const seed_report& report) {
  ++seeds;
  if (!report.topology.empty()) ++topologies[report.topology];
  if (!report.outcome.empty()) ++outcomes[report.outcome];
  for (const auto& name : report.features) ++features[name];
  for (const auto& name : report.faults) ++faults[name];
  for (const auto& [reason, count] : report.redraws) redraws[reason] += count;
  for (std::size_t i = 0; i < invariants.size(); ++i) {
    invariants[i].checks += report.checks.counts[i];
    if (report.checks.counts[i] > 0) ++invariants[i].seeds;
    if (report.checks.violated(static_cast<invariant>(i))) ++invariants[i].failed;
  }
  if (!report.failed()) return;
  ++failed;
  if (failures.size() < failures_kept_max) failures.push_back(report);
}

}  // namespace starling::actors
