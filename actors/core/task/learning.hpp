#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "actors/core/plan/prepared.hpp"
#include "optimizers/core/data/member_paths.hpp"

// What nodes that learn a model work on. All throw invalid_swarm, with the key that is to blame.

namespace starling::actors {

/// Where a host has its own table.
std::filesystem::path data_of(const host_options& host, const std::filesystem::path& path);

/// Where each host has a table of its own: those of the hosts whose nodes learn; else none.
std::vector<optimizers::member_table> tables_of_hosts(const swarm_options& o);

/// The program's data, or what the options name.
optimizers::data_split load_data(const swarm_options& o, const plug_ins& own);

/// The program's model, or what the options name for these data. With a table the first and the
/// last layer follow from its columns, which `data.remarks` say where they change.
std::shared_ptr<const optimizers::model> model_for(const swarm_options& o, const plug_ins& own,
                                                   optimizers::data_split& data);

/// The gradient strategy of the options, its schedule as long as the run where they do not say;
/// none where particles look for something.
std::optional<strategy::gradient> gradient_strategy(const swarm_options& o);

/// Loads the data, divides it, and plans a learner for each node.
void add_learners(prepared& out, const plug_ins& own);

/// Throws: invalid_swarm if a new run would learn from an undeclared code for missing values.
void reject_missing_codes(const optimizers::data_split& data, const plug_ins& own);

}  // namespace starling::actors
