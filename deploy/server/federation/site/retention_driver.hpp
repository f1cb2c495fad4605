#pragma once

#include "deploy/server/federation/site/site_record_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"

namespace starling::deploy::federation {

/// Reads a fresh `record`. Unless `dry_run`, it also records the runs from before the record began,
/// and erases what a crash has left of deleted ones.
site_history read_history(const member& self, site_record& record, bool dry_run = false);

/// Removes all that the folder has of a run, apart from the ledgers and the record. Code that was
/// approved with it moves to `code/HASH`.
void erase_run(const member& self, const site_decisions& decisions, const std::string& id);
/// Removes from `code` what is no longer approved.
void erase_unapproved_code(const member& self, const site_decisions& decisions);

// These work whether or not the site is served, and return the runs' ids.

/// Takes the first digits of ids, or a project. A run that is under way is stopped.
names delete_runs(const member& self, const names& runs, const std::string& project_name,
                  const steward_act& act);
/// Those that have ended and are past `policy.retention_days`.
names expire_runs(const member& self, bool dry_run);

}  // namespace starling::deploy::federation
