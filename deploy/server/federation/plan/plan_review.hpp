#pragma once

#include <functional>

#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

// A site's decisions. Each function rejects with the reason that the researcher gets.

/// What a site knows when it decides.
struct site_view {
  std::string name;
  std::string authority;
  site_file file;
  roster members;
  std::map<std::string, std::string> pins;  ///< The key that it has accepted for each member.
};

struct plan_review {
  std::string disclosure;  ///< What would leave, for the data steward.
  names needs;             ///< What the steward must have approved: the run, code, or members.
  double epsilon = 0;
};

/// Applies the policy. `fetch_files` is called only once the rest of the plan has passed, and
/// returns the content of a program or a model.
plan_review review_plan(const run_plan& plan, const site_view& site,
                        const std::function<std::string()>& fetch_files);

/// Checks the hub's order to start. `earlier`: the sites of an earlier attempt, if there was one.
void review_start(const run_plan& plan, const run_order& order, const site_view& site,
                  const names& earlier);

/// Rejects a run that the ledger would cut short. `others`: the epsilon spent, and that of each
/// run under way. It is an estimate; the ledger keeps the limit.
void review_budget(double epsilon, const std::vector<double>& others, double budget);

/// The noise multiplier of the site's parts of a program; 0 if they add none.
double program_noise(const std::string& bytes, const std::string& site);

}  // namespace starling::deploy::federation
