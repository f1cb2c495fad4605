#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/script_flags.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/server_options.hpp"

namespace starling::deploy {

struct run_arguments {
  std::string file;
  override_flags overrides;
  bool virtual_time = false;
  std::size_t threads = 0;
  std::optional<std::string> json;  ///< "-": stdout.
  std::optional<std::string> report;
  std::optional<std::string> metrics;
  std::optional<std::string> resume;
  std::optional<std::string> start_from{};
  bool quiet = false;
  std::size_t progress_seconds = 3;  ///< Between lines, where stderr is no terminal.
  std::optional<host_flags> host{};  ///< None: all members live in this process.
  web_options page{};
  replication_options replicate{};
  bool skip_finished = false;
  bool restart_if_changed = false;
  bool exit_zero_on_stop = false;
  std::optional<std::string> signing_key{};
  checkpoint_pace checkpoints = checkpoint_pace::blocking;
  script_flags script{};
  bool is_plan = false;  ///< A site has written `file` from a plan that its steward has seen.
  bool restart = false;
  bool no_report = false;
  std::string metrics_token{};

  [[nodiscard]] default_set defaults() const {
    return is_plan ? default_set::stored : default_set::current;
  }
};

/// Of the flags and the environment; none for a plan.
messages::result<std::vector<override_value>, config_error> swarm_overrides(const run_arguments& a);

/// The flags that running a swarm and running one host of it have in common.
void add_run_flags(CLI::App& command, run_arguments& into);

/// The same but for the swarm file.
void add_more_run_flags(CLI::App& command, run_arguments& into);

/// `starling node`, with another way to run the host.
CLI::App& add_node_command(CLI::App& program, int& status,
                           std::function<int(const run_arguments&)> run_host);

/// Prints a run's news on stderr, as far as `--quiet` allows.
std::function<void(const run_news&)> news_printer(const run_arguments& a);

/// Returns the exit status if there is nothing to run. Drops a checkpoint of outdated inputs.
std::optional<int> skip_if_finished(run_arguments& a, swarm_options as_run);

/// Runs to the end, writes what was asked for, and returns the exit status.
int run(const run_arguments& a);

}  // namespace starling::deploy
