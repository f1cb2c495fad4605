#pragma once

#include <deque>
#include <future>
#include <memory>
#include <optional>
#include <vector>

#include "actors/core/plan/run_settings.hpp"
#include "actors/core/swarm/snapshot_driver.hpp"

namespace starling::actors {

/// One run on virtual time: steps the scheduler, adds a snapshot to each checkpoint that needs one,
/// and resumes from one.
class virtual_run {
 public:
  /// Where the run resumes from a snapshot, takes the checkpoint out of `description`: the members
  /// must not read their saved states. `settings` must outlive it.
  virtual_run(plan& description, const run_settings& settings);

  /// What the monitor calls with each checkpoint; valid while this lives.
  [[nodiscard]] checkpoint_callback on_checkpoint();

  /// Starts the swarm, whose supervisor has been told to spawn it, and runs it until `done` is.
  /// Throws: invalid_swarm where the snapshot does not fit; what `settings.on_checkpoint` throws.
  void run(const virtual_swarm& swarm, const std::future<run_result>& done);

 private:
  using snapshot = std::optional<std::vector<std::byte>>;

  void after_step(const virtual_swarm& swarm);
  void write_due(const std::vector<std::byte>& taken);

  const run_settings* settings_;
  std::shared_ptr<const checkpoint> resumed_;  ///< Null unless it resumes from a snapshot.
  bool takes_snapshots_;
  std::deque<checkpoint> due_;  ///< They wait for the end of the monitor's step.
  /// From before any member began the last round, in which it acts differently: a run that is made
  /// longer resumes from there.
  snapshot before_last_round_;
};

}  // namespace starling::actors
