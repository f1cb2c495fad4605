#pragma once

#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/jobs/job_client_driver.hpp"

namespace starling::deploy {

/// The options of `starling job list`.
struct job_list_flags {
  std::string status;
  std::size_t limit = 20;
  bool json = false;
};

void add_list_flags(CLI::App& command, job_list_flags& into);
/// Prints a table, or one JSON object for each job.
void print_job_list(job_client& client, const job_list_flags& flags);

}  // namespace starling::deploy
