#pragma once

#include <cstddef>

// Measurements of replicas in one thread, in memory, without actors or sockets. They throw
// std::runtime_error if a replica rejects a write or a record.

namespace starling::knowledge {

struct merge_case {
  std::size_t entries = 10'000;  ///< New fields of one node, each with a number; at most 100,000.
  std::size_t batch_entries = 250;
  std::size_t repeats = 11;
};
struct merge_measurement {
  double entries_per_second = 0;  ///< From the median CPU time of the repeats.
  double bytes_per_entry = 0;
};
/// Merges one author's exported state into an empty replica, verifying every signature.
merge_measurement measure_merge(const merge_case& c);

struct convergence_case {
  std::size_t agents = 1000;  ///< The first is the coordinator, and the others link to it.
};
struct convergence_measurement {
  double seconds = 0;  ///< Elapsed, without the waits between intervals.
  std::size_t intervals = 0;
  std::size_t bytes = 0;  ///< Of all messages.
  bool converged = false;
};
/// Each agent makes an observation; the run ends when all have every observation.
convergence_measurement measure_convergence(const convergence_case& c);

}  // namespace starling::knowledge
