#include "deploy/cli/jobs/simulate_command.hpp"

#include <iostream>

#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/simulation/job_simulation_driver.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "messages/protocols/job_messages.hpp"

namespace starling::deploy {

namespace {

struct job_simulate_flags : actors::job_simulation_options {
  bool json = false;
};

void print_simulation(const job_simulate_flags& flags, const actors::job_simulation_result& r) {
  const double seconds = std::chrono::duration<double>(r.time).count();
  if (flags.json) {
    std::cout << actors::as_text({{"jobs", flags.jobs},
                                  {"right", r.right},
                                  {"wrong", r.wrong},
                                  {"failed", r.failed},
                                  {"shards", r.shards},
                                  {"executions", r.executions},
                                  {"lies", r.lies},
                                  {"workers_excluded", r.workers_excluded},
                                  {"crashes", r.crashes},
                                  {"disconnects", r.disconnects},
                                  {"restarts", r.restarts},
                                  {"virtual_seconds", seconds},
                                  {"trace", r.trace}})
              << '\n';
    return;
  }
  std::cout << "jobs     " << r.right << " right, " << r.wrong << " wrong, " << r.failed
            << " failed\nshards   " << r.shards << ", executions " << r.executions << "\nlies     "
            << r.lies << ", workers excluded " << r.workers_excluded << "\nfaults   crashes "
            << r.crashes << ", disconnects " << r.disconnects << ", restarts " << r.restarts
            << "\ntime     " << seconds << " s, virtual\ntrace    " << r.trace << '\n';
}

void run_job_simulation(const job_simulate_flags& flags) {
  if (const auto problem = check_options(flags); !problem.empty()) {
    throw CLI::ValidationError(problem);
  }
  const auto result = actors::simulate_jobs(flags);
  print_simulation(flags, result);
  if (!std::cout.flush()) throw std::runtime_error("stdout cannot be written");
  if (result.right == flags.jobs) return;
  throw std::runtime_error("not every job has the right result; " + result.first_problem);
}

}  // namespace

void add_job_simulate(CLI::App& jobs) {
  auto& command = *jobs.add_subcommand(
      "simulate", "Run jobs on virtual time with faults and lying workers, and check each result");
  auto flags = std::make_shared<job_simulate_flags>();
  constexpr auto count_max = actors::simulated_jobs_max;
  constexpr auto workers_max = actors::simulated_workers_max;
  const auto add_share = [&](const char* name, double& into, const char* what) {
    command.add_option(name, into, what)->capture_default_str()->type_name("P");
  };
  add_count(command, "--jobs", flags->jobs, "Number of jobs", 1, count_max);
  add_count(command, "--workers", flags->workers, "Number of workers", 1, workers_max);
  add_count(command, "--liars", flags->liars,
            "Number of those workers that agree on the same wrong results", 0, workers_max);
  add_share("--lie-rate", flags->lie_rate,
            "Share of the shards that Byzantine workers falsify, 0 to 1");
  add_count(command, "--redundancy", flags->redundancy, "Number of workers that compute each shard",
            1, 9);
  add_count(command, "--input-bytes", flags->input_bytes,
            "Size of each job's input. With 0, a job is a sum over up to eight numbers", 0,
            messages::job_input_bytes_max);
  add_share("--loss", flags->loss,
            "Probability that a frame is lost, and likewise repeated or overtaken, 0 to 0.5");
  add_count(command, "--bandwidth", flags->bits_per_second,
            "Bits per second of each worker's link, or 0 for no limit", 0, 1'000'000'000'000);
  add_count(command, "--crashes", flags->crashes, "Number of times that a worker crashes", 0,
            count_max);
  add_count(command, "--disconnects", flags->disconnects,
            "Number of times that a worker's connection breaks", 0, count_max);
  add_count(command, "--restarts", flags->restarts, "Number of times that the server crashes", 0,
            count_max);
  add_count(command, "--seed", flags->seed, "Seed of all random choices", 0, UINT32_MAX);
  command.add_flag("--json", flags->json, "Print the outcome as one JSON object");
  command.callback([flags] { run_job_simulation(*flags); });
}

}  // namespace starling::deploy
