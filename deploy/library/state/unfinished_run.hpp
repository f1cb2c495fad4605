#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/reports/run_result.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"

// Whether a start continues the run of a checkpoint, and with which defaults.

namespace starling::deploy {

/// A checkpoint has this note unless its run began with the defaults of release 0.5.0 or earlier.
inline constexpr const char* current_defaults_note = "current defaults";

/// What a start says about the run that it is to continue.
struct resume_request {
  std::optional<std::filesystem::path> resume{};  ///< None: only `checkpoint.automatic` continues.
  std::string host{};                             ///< Empty: all nodes live in this process.
  bool restart_if_changed = false;
  bool restart = false;
};

/// A line of `finished_runs_file`. No later start continues such a run.
struct finished_run {
  std::string nonce;  ///< Of the checkpoint that it has left, or "-".
  std::string label;
};

std::filesystem::path finished_runs_file(const swarm_options& options);
std::vector<finished_run> finished_runs(const swarm_options& options);

/// Whether nothing is left to continue after this result.
bool is_run_over(const run_result& result);

/// Whether the run of `saved` has come to its end, as far as this place knows.
bool has_finished(const swarm_options& options, const actors::checkpoint& saved);

/// What `checkpoint.path` holds, if that is an unfinished run of this swarm and this host.
std::optional<actors::checkpoint> unfinished_checkpoint(const swarm_options& options,
                                                        checkpoint_store store,
                                                        const std::string& host);

/// The options with their defaults: the current ones, unless the run continues a checkpoint that
/// began with earlier ones.
swarm_options as_begun(swarm_options options, swarm_use use, const resume_request& request);

}  // namespace starling::deploy
