#pragma once

#include "deploy/config/document.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/server/federation/plan/federation_names.hpp"

namespace starling::deploy::federation {

/// Scalars stay text, as they do for the reader of swarm files.
json json_of(const node& value);

/// Puts a swarm file, or one override, into a plan.
void add_settings(run_plan& plan, const node& document, const std::string& file);
void add_setting(run_plan& plan, const override_value& value);
/// KEY=VALUE for the code. A value is a number, a boolean or a text in JSON, or else a text.
void add_config(run_plan& plan, const std::string& setting);

/// The swarm file of these sites, by dotted keys. Each site adds its addresses and paths.
json swarm_settings(const run_plan& plan, const names& sites);

/// Whether all sites get the same aggregate in each round, and so end with one model anyway.
bool has_one_aggregate(const swarm_options& options);

/// Writes into a new plan those of today's defaults that a plan may set, once the sites are chosen.
/// Sites add none, so their policies and stewards see every value.
void add_defaults(run_plan& plan);

/// Checks all keys and values.
swarm_options options_of(const run_plan& plan);
/// Without the conditional defaults, which a steward has not seen.
swarm_options options_in(const json& settings);

}  // namespace starling::deploy::federation
