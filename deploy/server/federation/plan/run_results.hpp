#pragma once

#include "deploy/server/federation/plan/run_plan.hpp"

namespace starling::deploy::federation {

/// What a site signs when its part of a run has succeeded.
struct site_result {
  std::string plan;
  names sites;
  file_list files;
  std::map<std::string, double> figures;
  curve_points curve;
  names notes;  ///< Fixed sentences, never text from the site's data.
  json record;  ///< The result record that the hosts have cosigned; null without one.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(site_result, plan, sites, files, figures, curve, notes, record)
};

/// Whether the results of these sites make a result of the run.
bool are_enough(const run_plan& plan, const names& sites, const names& finished);

/// A run's result, as anyone can check it without the hub.
struct checked_results {
  std::map<std::string, site_result> by_site;
  file_list files;
  names warnings;
  std::map<std::string, double> figures;  ///< Over all sites.
};

checked_results check_results(const run_plan& plan, const std::map<std::string, json>& documents);

}  // namespace starling::deploy::federation
