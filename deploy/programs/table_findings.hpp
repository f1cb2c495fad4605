#pragma once

#include <string>
#include <vector>

#include "optimizers/datasets/columns/table_check.hpp"
#include "optimizers/programs/graph/nodes.hpp"

// The check of tables against a study or a training, before it runs.

namespace starling::deploy {

/// The variables that a program declares, and those that follow from how it reads its columns.
optimizers::dictionary variables_of(const programs::program_file& file);

/// Of a study file, a compiled program, or a swarm file with `data.variables`.
/// Throws: std::invalid_argument.
optimizers::dictionary read_variables(const std::string& file);

/// For the table's owner: the entries of a mapping that would remove the mismatches, with ? where
/// only they know. Empty if there is nothing to map.
std::string proposed_mapping(const optimizers::column_table& table,
                             const optimizers::dictionary& variables,
                             const std::vector<optimizers::mismatch>& found);

/// Whether a check passes in spite of a mismatch with this cause.
bool is_mere_note(run_cause cause);

}  // namespace starling::deploy
