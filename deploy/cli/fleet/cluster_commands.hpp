#pragma once

#include <optional>
#include <string>
#include <vector>

#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/script_flags.hpp"
#include "deploy/fleet/cluster/cluster_run.hpp"

// `starling up --on`, and the commands for a run that it has submitted.

namespace starling::deploy {

/// How the end of a run is shown.
struct result_flags {
  std::optional<std::string> json{};  ///< "-": stdout.
  bool quiet = false;
};

struct cluster_flags {
  std::string engine{};  ///< Empty: the file is a fleet file.
  std::string hosts{};
  std::string data{};
  std::string start_from{};
  std::string command{};
  override_flags overrides{};
  script_flags script{};
  std::vector<std::string> includes{};
  host_resources resources{};
  std::string memory{};
  std::vector<std::string> sbatch_options{};
  kubernetes_choices kubernetes{};
  std::string metrics_token{};
  bool no_metrics = false;
  bool detach = false;
  bool despite_changes = false;
};

/// To `starling up`.
void add_cluster_flags(CLI::App& command, cluster_flags& into);

/// Without `yes`, it only prints what it would submit. These return the exit status.
int up_on_cluster(const std::string& file, const std::filesystem::path& report, bool yes,
                  const cluster_flags& flags, const result_flags& shown);
int attach_to_run(cluster_run run, const result_flags& shown);
int show_cluster_status(const cluster_run& run, bool as_json);

}  // namespace starling::deploy
