#pragma once

#include <set>

#include "actors/federation/format/spending.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"
#include "optimizers/datasets/columns/column_table.hpp"

namespace starling::deploy::federation {

// What a site's data steward does. It works on the folder, whether or not the site is served.

site_file read_site_file(const member& self);
messages::result<optimizers::column_table, optimizers::data_error> open_table(
    const site_dataset& data);
/// Of the files in a folder, which may be missing; without those that are being written.
std::set<std::string> names_in(const fs::path& folder);

/// The epsilon of `known` is kept if the ledger has not changed.
ledger_state read_ledger(const member& self, const std::string& dataset, double delta,
                         const ledger_state& known = {});
/// Adds to the ledgers the steps that the site has signed and they lack. Returns a line for each.
names reconcile_ledgers(const member& self);

/// The runs that wait for a decision, as the site has last seen them.
json pending_runs(const member& self);

/// Returns once the decision is on the disk. A denial also stops a run that has begun, and
/// revokes the code that was approved with it.
void decide(const member& self, const std::string& run, bool approve, const std::string& reason);

struct code_approval {
  std::string hash;
  std::string researcher;
  std::string dataset;
  std::string run;  ///< With which it was approved.
};

std::vector<code_approval> code_approvals(const member& self);
/// Takes the first digits of a hash. An empty researcher or data set stands for all. Returns how
/// many there were.
std::size_t revoke_code(const member& self, const std::string& hash, const std::string& researcher,
                        const std::string& dataset);
/// Release 0.3.0 approved code for everybody. Such an approval now holds for the run's researcher
/// and data set.
void scope_code_approvals(const member& self);

struct site_finding {
  std::string subject;
  std::string text;
  std::string remedy{};    ///< Empty: it is in order.
  std::string proposal{};  ///< Lines for site.yaml.
};

/// It compares each table with the variables of `study`, or else of the latest check of it.
std::vector<site_finding> check_site(const member& self, const std::string& study = {});

}  // namespace starling::deploy::federation
