#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/saved_progress.hpp"
#include "actors/core/plan/plan.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::actors {

/// A note that the reader of a checkpoint adds where the sites have changed: it says how.
inline constexpr const char* changed_sites_note = "changed_sites";

/// Adds fingerprints of the training data to the notes of the run's checkpoints.
void record_data(plan& run, const optimizers::dataset& train);

/// Checks that `run.resumed`, if any, fits the plan, and gives the plan's attack what it had
/// learned. Warns of changed data or sites; where the states no longer fit, keeps only the model.
/// Throws: invalid_swarm.
void prepare_resume(plan& run);

/// Checks that `run.resumed`, if any, was written for this process, once `run.home` is known.
/// Throws: invalid_swarm.
void check_resumed_host(const plan& run);

/// The name of this process among the hosts; empty where it holds all members.
[[nodiscard]] std::string host_name(const plan& run);

/// Empty progress for a checkpoint that has none; nothing if its bytes do not fit.
[[nodiscard]] std::optional<saved_progress> progress_of(const checkpoint& from);

/// What a member's extras begin with; the rest depends on its role.
struct extras_head {
  messages::round_number saved_in;
  messages::round_number rule_from;  ///< A round of the rule whose memory was saved.
};

/// Lists what follows the head, for writing and for reading; may be empty.
using extras_rest = std::function<void(archive&)>;

[[nodiscard]] std::vector<std::byte> write_extras(extras_head head, const extras_rest& rest);

/// Reads the extras of `member`: returns the head, and fills `rest`. Where there are none, as
/// before version 3, both rounds are the checkpoint's and `rest` stays as it is.
/// Throws: invalid_swarm where they do not fit.
extras_head read_extras(const plan& run, messages::node_id member, const extras_rest& rest);

}  // namespace starling::actors
