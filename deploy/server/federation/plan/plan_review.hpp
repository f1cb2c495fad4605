#pragma once

#include <functional>

#include "actors/federation/site/site_events.hpp"
#include "deploy/server/federation/plan/site_file.hpp"
#include "deploy/server/federation/plan/table_review.hpp"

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

/// What a review gets from the hub and the disk. Each function is called only once the rest of the
/// plan has passed, and `files` first.
struct review_sources {
  std::function<std::string()> files;  ///< Returns the content of a program or a model.
  std::function<names()> model_inputs = [] { return names(); };  ///< With its label.
  /// None unless the data set is a table that can be opened.
  std::function<std::optional<table_facts>()> table = [] { return std::nullopt; };
  bool starts_from_own_result = false;
  bool has_begun = false;
};

/// Applies the policy. No rejection depends on the table: see `plan_review::objection`.
plan_review review_plan(const run_plan& plan, const site_view& site, const review_sources& from);

/// Whether a check compares the table's cells, and not only its names and units.
bool checks_cells(const site_rules& rules, const site_dataset& data);

/// The name of the steward's approval of a plan's code, for its project and its data set. Without a
/// project, it is for its researcher.
std::string code_approval_of(const run_plan& plan);

/// Rejects a statistic whose masks or noise do not fit its program. Its researcher checks that too.
void review_masks(const run_plan& plan, const std::string& bytes);

/// The noise multiplier of the site's parts of a program; 0 if they add none.
double program_noise(const std::string& bytes, const std::string& site);

}  // namespace starling::deploy::federation
