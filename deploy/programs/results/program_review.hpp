#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/program/part/local_run.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/programs/statistics/results.hpp"

// What the owner of local tables reads before and after a run of a program.

namespace starling::deploy {

struct program_review {
  std::string text{};   ///< What `starling program show` prints.
  bool allowed = true;  ///< False if the policy of a site rejects the program.
  std::vector<std::string> warnings{};
};

/// Derives what would leave a site, and checks the policy of each of `sites`, which may be empty.
/// `site_name` selects the parts of one site; empty shows all but the centre's.
///
/// Throws: programs::program_error for the file; std::invalid_argument for a table or a name.
program_review review_program(std::string_view bytes,
                              const std::vector<programs::local_site>& sites,
                              const std::string& site_name = {});

/// As `programs::results_of`, with the tables' remarks, what the sites sent, and their own outputs.
programs::program_results local_results(const programs::program_file& file,
                                        const programs::local_run_result& run);

/// Validates a fitted model on one local table, without a policy. Throws: std::invalid_argument.
programs::program_results evaluate_results(programs::program_results fitted,
                                           optimizers::column_table table, const std::string& site);

}  // namespace starling::deploy
