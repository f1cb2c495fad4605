#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <span>

#include "actors/system/native_tasks.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/config/config_error.hpp"
#include "messages/types/hook.hpp"
#include "messages/types/result.hpp"
#include "optimizers/data_options.hpp"

namespace starling {
struct round_report;
struct run_result;
struct swarm_options;
}  // namespace starling

namespace starling::deploy {

/// Who submits a program to a federation, and where to.
struct federation_request {
  std::string researcher;  ///< The folder.
  std::string project;
  std::vector<std::string> sites;
  std::vector<std::string> tags;
};

struct knowledge_case;
class bench_sink;
struct report_input;
struct run_arguments;
struct run_wishes;

/// Follows the rounds of `starling run`, besides the terminal.
class run_observer {
 public:
  virtual ~run_observer() = default;
  virtual void begun(const swarm_options& options, const report_input& described) = 0;
  virtual void closed(const round_report& round) = 0;
  virtual void ended(const run_result& result) = 0;
};

/// What `predict` or `evaluate` wants from the results of a program.
struct results_request {
  bool evaluates;
  bool as_json;
  std::string site;
  std::string id;
};

/// What modules add to the command line.
struct command_registry {
  /// With the names of the program's own tasks, and the place for the exit status.
  module_steps<CLI::App&, const std::vector<std::string>&, int&> commands;

  module_hook<std::unique_ptr<run_observer>(const run_arguments&, run_wishes&)> observe_run{
      "tools"};
  /// Why `starling node` would not start the hosts of a swarm; none if it would.
  module_hook<std::optional<config_error>(const swarm_options&)> check_hosts{"tools"};
  module_hook<void(std::span<char*, 4>, const actors::native_tasks&)> be_cell{"jobs"};
  module_hook<void(const std::string&, const std::string&)> verify_job_result{"jobs"};
  module_hook<std::filesystem::path(const std::filesystem::path&)> results_file_of{"programs"};
  module_hook<messages::result<std::string, std::string>(
      const std::filesystem::path&, const dataset::csv&, const results_request&)>
      predict_from_results{"programs"};
  module_hook<void(const knowledge_case&, bench_sink&)> bench_knowledge{"knowledge"};
  /// Takes the first seed, the number of seeds, when to stop, and whether to print JSON or the
  /// trace.
  module_hook<int(std::uint64_t, std::uint64_t, const std::function<bool()>&, bool json,
                  bool trace)>
      simulate_federations{"federation"};
  /// Takes the folder and the trusted signer. Returns the findings; empty: it holds no such result.
  module_hook<std::string(const std::string&, const std::string&, bool json)> verify_fetched_run{
      "federation"};
  /// The same for a site's record; also takes fetched results that must agree with it.
  module_hook<std::string(const std::string&, const std::string&, const std::vector<std::string>&,
                          bool json)>
      verify_site_record{"federation"};
  /// Applies a site's retention. False: the folder is no site's.
  module_hook<bool(const std::string&, bool dry_run)> expire_site{"federation"};
  /// Takes the program and overrides. Returns the run's folder.
  module_hook<std::filesystem::path(const federation_request&, const std::string&,
                                    const std::vector<std::string>&, const std::string& report)>
      submit_program{"federation"};
  /// Takes the data set and the variables. Prints the findings, and returns the exit status.
  module_hook<int(const federation_request&, const std::string&, const std::string&)> check_sites{
      "federation"};
};

void add_modules(command_registry& into);
inline const command_registry& module_commands() {
  return filled_registry<command_registry>();
}

}  // namespace starling::deploy
