#include "actors/jobs/simulation/simulation_options.hpp"

#include <algorithm>

#include "messages/protocols/job_messages.hpp"

namespace starling::actors {

std::string check_options(const job_simulation_options& options) {
  if (options.jobs < 1 || options.jobs > simulated_jobs_max) {
    return "jobs must be from 1 to " + std::to_string(simulated_jobs_max);
  }
  if (options.workers < 1 || options.workers > simulated_workers_max) {
    return "workers must be from 1 to " + std::to_string(simulated_workers_max);
  }
  const auto workers = "the number of workers, " + std::to_string(options.workers);
  if (options.liars > options.workers) return "liars must not exceed " + workers;
  if (options.redundancy < 1 || options.redundancy > 9) return "redundancy must be from 1 to 9";
  if (options.redundancy > options.workers) return "redundancy must not exceed " + workers;
  if (!(options.lie_rate >= 0 && options.lie_rate <= 1)) return "the lie rate must be from 0 to 1";
  if (!(options.loss >= 0 && options.loss <= simulated_loss_max)) {
    return "loss must be from 0 to 0.5";
  }
  if (options.input_bytes > messages::job_input_bytes_max) return "the input exceeds 32 MiB";
  if (options.bits_per_second != 0 && options.bits_per_second < simulated_bits_per_second_min) {
    return "the bandwidth must be at least " + std::to_string(simulated_bits_per_second_min) +
           " bits per second, or 0 for no limit";
  }
  if (std::max({options.crashes, options.disconnects, options.restarts}) > simulated_jobs_max) {
    return "crashes, disconnects and restarts must each be at most " +
           std::to_string(simulated_jobs_max);
  }
  return {};
}

}  // namespace starling::actors
