#pragma once

#include <string>
#include <vector>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "deploy/fleet/cluster/host_progress.hpp"

// What runs inside a Slurm allocation. The batch step starts one task for each host with srun. The
// tasks tell it their machines and free ports on stdout, it provisions the hosts for those, and
// tells the tasks on stdin to start, and perhaps to stop. All functions throw runtime_error.

namespace starling::deploy {

/// What the batch step has found, in the run's folder.
struct job_record {
  job_history history{};
  std::vector<host_progress> hosts{};
};

/// Empty where there is none, or it cannot be read.
job_record read_job_record(const cluster_run& run);
std::filesystem::path job_record_file(const cluster_run& run);
/// For `file_sd_configs` of Prometheus.
std::filesystem::path scrape_targets_file(const cluster_run& run);

/// Returns the job's exit status, unless it has itself requeued.
int run_batch_step(const cluster_run& run, const std::string& own_program);

/// Runs the host of `SLURM_PROCID`. Its status goes to the batch step.
void run_slurm_task(const cluster_run& run);

}  // namespace starling::deploy
