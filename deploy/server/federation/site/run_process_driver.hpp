#pragma once

#include <stop_token>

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

fs::path ledger_of(const member& self, const std::string& dataset);

/// Writes the run's swarm file, and returns the command of its host.
names prepare_host(const run_task& task);

/// Runs the host, unless the folder has its result, and uploads that. It blocks, and the host ends
/// with the calling thread. The last report is `finished` or `failed`, unless it is stopped.
void supervise(const std::stop_token& stop, const run_task& task,
               const std::function<void(const run_status&)>& report, const log_function& log);

}  // namespace starling::deploy::federation
