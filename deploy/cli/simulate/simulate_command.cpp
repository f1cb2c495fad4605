#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include <unistd.h>

#include "actors/simulator/pipelines/pipeline_scenario_driver.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "actors/simulator/searches/search_scenario_driver.hpp"
#include "actors/simulator/seed_process_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/config/quantity.hpp"
#include "deploy/experiments/simulate/small_swarm_reader.hpp"
#include "deploy/experiments/simulate/summary_text.hpp"

namespace starling::deploy {

namespace {

constexpr std::uint64_t simulated_seed_max = 1'000'000'000'000'000;  // exact in any JSON reader
constexpr std::uint64_t simulated_seeds_default = 100;

struct fault_simulator_flags {
  std::optional<std::uint64_t> seeds;
  std::uint64_t first_seed = 1;
  std::optional<std::uint64_t> seed;
  std::optional<std::string> run_for;
  std::string timeout = "60s";
  bool swarm_file = false;
  bool json = false;
  bool federations = false;
  bool pipelines = false;
  bool searches = false;

  [[nodiscard]] bool draws_pipelines(std::uint64_t number) const {
    return pipelines || (!searches && number % 25 == 0);
  }
  [[nodiscard]] bool draws_search(std::uint64_t number) const {
    return searches || (!pipelines && number % 50 == 49);
  }
};

std::chrono::milliseconds duration_flag(const char* flag, const std::string& text) {
  const auto read = read_quantity(text, durations());
  if (read.value && *read.value > 0) {
    return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::microseconds(*read.value));
  }
  throw CLI::ValidationError(flag, (read.value ? "it must be above zero" : read.why) +
                                       " (accepted: a duration such as 90s or 1h)");
}

actors::seed_range seed_range_of(const fault_simulator_flags& flags) {
  using clock = std::chrono::steady_clock;
  actors::seed_range range;
  range.first = flags.seed.value_or(flags.first_seed);
  range.count = flags.seeds.value_or(flags.run_for ? simulated_seed_max : simulated_seeds_default);
  if (flags.seed) range.count = 1;
  range.timeout = duration_flag("--timeout", flags.timeout);
  const auto end = flags.run_for ? clock::now() + duration_flag("--for", *flags.run_for)
                                 : clock::time_point::max();
  range.stop = [end] { return asked_to_end().load() || clock::now() >= end; };
  return range;
}

int run_fault_simulator(const fault_simulator_flags& flags) {
  const auto reader = small_swarm_reader();
  const auto range = seed_range_of(flags);
  if (flags.swarm_file) {
    std::cout << swarm_file_of(
        flags.draws_pipelines(range.first) ? actors::draw_pipelines(range.first)
        : flags.draws_search(range.first)  ? actors::draw_search(range.first)
                                           : actors::draw_scenario(range.first, reader));
    return exit_success;
  }
  work_has_begun();
  heed_end_signals();
  if (flags.federations)
    return module_commands().simulate_federations(range.first, range.count, range.stop, flags.json,
                                                  flags.seed.has_value());
  const bool shows_progress = isatty(STDERR_FILENO) == 1;
  actors::simulation_summary summary;
  std::string trace;
  const auto simulate = [&](std::uint64_t seed) {
    if (flags.draws_pipelines(seed))
      return actors::simulate_pipelines(actors::draw_pipelines(seed));
    if (flags.draws_search(seed)) return actors::simulate_search(actors::draw_search(seed));
    return actors::simulate_scenario(actors::draw_scenario(seed, reader));
  };
  actors::simulate_seeds(range, simulate, [&](const actors::seed_report& report) {
    constexpr std::uint64_t seeds_per_progress_line = 1000;
    summary.add(report);
    if (flags.seed) trace = report.trace;
    if (!flags.json && (report.failed() || flags.seed))
      std::cout << seed_text(report) << std::flush;
    if (shows_progress && summary.seeds % seeds_per_progress_line == 0) {
      std::cerr << summary.seeds << " seeds so far, " << summary.failed << " failed\n";
    }
  });
  std::cout << (flags.json ? summary_json(summary, range.first, trace) : summary_text(summary));
  if (asked_to_end().load()) return refuse("interrupted", exit_failed);
  if (summary.seeds == 0) return refuse("no seed finished within --for", exit_failed);
  return summary.failed == 0 ? exit_success : exit_failed;
}

}  // namespace

void add_simulate(CLI::App& program, int& status) {
  auto& command = *program.add_subcommand(
      "simulate", "Run random swarms with random faults on virtual time, and check invariants");
  auto flags = std::make_shared<fault_simulator_flags>();
  auto* seeds = command.add_option("--seeds", flags->seeds,
                                   "Number of seeds to run. Default: 100, or no limit with --for");
  seeds->type_name("N")->check(whole_number(1, simulated_seed_max));
  auto* first = command.add_option("--first-seed", flags->first_seed, "Seed to begin with");
  first->type_name("S")->check(whole_number(0, simulated_seed_max))->capture_default_str();
  auto* run_for = command.add_option("--for", flags->run_for, "Stop after this time, such as 1h");
  run_for->type_name("DURATION");
  auto* seed = command.add_option("--seed", flags->seed, "Run only this seed, and describe it");
  seed->type_name("S")->check(whole_number(0, 2 * simulated_seed_max));
  seed->excludes(seeds)->excludes(first)->excludes(run_for);
  auto* timeout =
      command.add_option("--timeout", flags->timeout, "Time after which a seed counts as a hang");
  timeout->type_name("DURATION")->capture_default_str();
  auto* json = command.add_flag("--json", flags->json, "Print the summary as one JSON object");
  auto* federations =
      command
          .add_flag("--federations", flags->federations, "Draw hubs and sites instead of swarms")
          ->excludes(timeout);
  auto* pipelines = command
                        .add_flag("--pipelines", flags->pipelines,
                                  "Draw a split model for every seed, not only for every 25th")
                        ->excludes(federations);
  command
      .add_flag("--searches", flags->searches,
                "Draw a shared search for every seed, not only for every 50th")
      ->excludes(federations)
      ->excludes(pipelines);
  command.add_flag("--swarm-file", flags->swarm_file, "Print the swarm file of --seed, and stop")
      ->needs(seed)
      ->excludes(json)
      ->excludes(federations)
      ->excludes(timeout);
  command.footer("The exit status is 1 if any seed violates an invariant, crashes or hangs.");
  command.callback([flags, &status] {
    status = run_fault_simulator(*flags);
    if (!std::cout.flush()) throw std::runtime_error("stdout cannot be written");
  });
}

}  // namespace starling::deploy
