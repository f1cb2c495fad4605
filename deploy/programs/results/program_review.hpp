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

/// For `kaplan_meier`, a sentence with the grid at which these tables pass the cell rule.
std::string time_grid_advice(const programs::program_file& file,
                             const std::vector<programs::local_site>& sites);

/// As `programs::results_of`, with the tables' remarks, what the sites sent, and their own outputs.
programs::program_results local_results(const programs::program_file& file,
                                        const programs::local_run_result& run);

}  // namespace starling::deploy
