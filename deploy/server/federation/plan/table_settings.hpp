#pragma once

#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

/// The keys of `data` that the plan sets.
json data_settings(const run_plan& plan);
/// Whether the data set must be a table. A script's reader alone only serves `table()`.
bool needs_table(const run_plan& plan);
/// Its `data.where`; empty: all rows.
std::string cohort_of(const run_plan& plan);

/// A plan's reader replaces the site's, unless that is reader 1, whose cells differ.
void add_site_format(const site_dataset& data, json& settings);
/// Adds the place, the format, the mapping and the factors of a site's table to a plan's keys.
json table_settings(const site_dataset& data, json of_plan);
/// Whether a mapping or a unit factor makes the table differ from its file.
bool is_mapped(const site_dataset& data);

}  // namespace starling::deploy::federation
