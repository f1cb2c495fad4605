// Replaces the commands of the job server, and the sandbox, in a build with STARLING_JOBS=OFF.

#include <cstdlib>

#include "actors/jobs/sandbox/cell_driver.hpp"
#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_serve(CLI::App& program, const std::vector<std::string>& /*tasks*/, int& /*status*/) {
  add_left_out_command(program, "serve", "STARLING_JOBS");
}

void add_worker(CLI::App& program, const std::vector<std::string>& /*tasks*/) {
  add_left_out_command(program, "worker", "STARLING_JOBS");
}

void add_job(CLI::App& program, int& /*status*/) {
  add_left_out_command(program, "job", "STARLING_JOBS");
}

void verify_job_result(const std::string& file, const std::string& /*trusted_signer*/) {
  throw std::runtime_error(file + " is not a run directory, and verifying a job result is not in " +
                           "this build; configure it with -DSTARLING_JOBS=ON");
}

}  // namespace starling::deploy

/// Only a worker starts a sandbox, and this build has none.
void starling::actors::be_cell(std::span<char*, 4> /*words*/, const native_tasks& /*own*/) {
  std::_Exit(deploy::exit_usage);
}
