#pragma once

#include <atomic>

#include "actors/federation/site/site_events.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"
#include "deploy/server/federation/site/run_files_driver.hpp"
#include "deploy/server/federation/site/site_record_driver.hpp"

namespace starling::deploy::federation {

/// A site's part of one attempt of a run.
struct run_task {
  member self;
  site_rules rules;
  site_dataset data;
  run_plan plan;
  names sites;
  names addresses;
  site_file file;
  std::size_t smallest_cell = 0;  ///< As its review has found it; see `plan_review`.

  [[nodiscard]] fs::path folder() const { return self.folder / "runs" / plan.id; }
  [[nodiscard]] bool is_isolated() const { return plan.has_code() && rules.isolation; }
};

/// In the folder of a check.
inline constexpr const char* checked_variables_file = "variables.yaml";

fs::path ledger_of(const member& self, const std::string& dataset);
/// The lowest epsilon of the data sets that share its ledger; 0 if none has one.
double budget_of(const member& self, const site_file& file, const std::string& dataset);

/// Writes the run's swarm file, and returns the command of its host.
names prepare_host(const run_task& task, const site_effects::start_host& order);

/// Blocks until the host has ended, or kills it once `stop` is set.
site_events::host_ended run_host(const run_task& task, const run_files& files,
                                 const site_effects::start_host& order,
                                 const std::atomic<bool>& stop,
                                 const std::function<void(site_event)>& on_progress);

/// Whether a training's host has written all of the report of a run that succeeded.
bool has_finished_report(const run_files& files);
site_events::host_ended read_finished_host(const run_files& files, run_kind kind, task_id task);
/// Puts the files that may leave into the folder `release`, records that, and returns the signed
/// result.
json store_result(const member& self, const run_files& files, site_record& record,
                  const site_effects::store_result& released);

}  // namespace starling::deploy::federation
