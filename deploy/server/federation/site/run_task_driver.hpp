#pragma once

#include <atomic>

#include "actors/federation/site/site_events.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

/// A site's part of one attempt of a run.
struct run_task {
  member self;
  site_rules rules;
  site_dataset data;
  run_plan plan;
  names sites;
  names addresses;

  [[nodiscard]] fs::path folder() const { return self.folder / "runs" / plan.id; }
};

/// In the folder of a check.
inline constexpr const char* checked_variables_file = "variables.yaml";

fs::path ledger_of(const member& self, const std::string& dataset);

/// Writes the run's swarm file, and returns the command of its host.
names prepare_host(const run_task& task);

/// Blocks until the host has ended, or kills it once `stop` is set.
site_events::host_ended run_host(const run_task& task, const site_effects::start_host& order,
                                 const std::atomic<bool>& stop,
                                 const std::function<void(site_event)>& on_progress);

// These take the run's folder.

/// Whether a training's host has written all of the report of a run that succeeded.
bool has_finished_report(const fs::path& folder);
site_events::host_ended read_finished_host(const fs::path& folder, const std::string& kind,
                                           task_id task);
/// Puts the files that may leave into the folder `release`, and returns the signed result.
json store_result(const member& self, const site_effects::store_result& released);

}  // namespace starling::deploy::federation
