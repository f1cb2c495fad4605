#pragma once

#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"
#include "deploy/server/federation/plan/table_review.hpp"

namespace starling::deploy::federation {

// What a site can say of its data without a run.

/// Of a file's bytes, a query's rows, or the names, sizes and times of a folder's files; and of the
/// mapping and factors. Only the site can compute it. Empty if the data cannot be read.
std::string data_digest(const member& self, const site_dataset& data);

/// Reads the whole table. None if the data set is no table, or cannot be opened.
std::optional<table_facts> facts_of_table(const site_dataset& data, const site_rules& rules);

/// Changes whenever `catalogue_of` may have, and is cheap.
std::string catalogue_stamp(const site_file& file);
/// Reads the tables with `catalogue: true`. One that cannot be read has no variables.
std::map<std::string, catalogue_entry> catalogue_of(const site_file& file);

/// The site's own signed result whose model the plan starts from, if it is of the same project.
struct earlier_result {
  run_plan plan;
  site_result result;
};
std::optional<earlier_result> result_behind(const member& self, const run_plan& plan);

}  // namespace starling::deploy::federation
