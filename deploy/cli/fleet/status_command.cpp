#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <poll.h>
#include <unistd.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/cluster_commands.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/fleet_file.hpp"
#include "deploy/fleet/status/scrape_driver.hpp"

namespace starling::deploy {

namespace {

struct status_arguments {
  std::vector<std::string> targets;
  std::string token;
  bool json = false;
  std::size_t every_seconds = 0;
};

bool names_cluster_run(const status_arguments& a) {
  std::error_code missing;
  return a.targets.size() == 1 && !std::filesystem::is_regular_file(a.targets[0], missing) &&
         has_cluster_run(a.targets[0]);
}

/// The nodes of a fleet file, or those at the addresses.
int status_once(const status_arguments& a, const std::optional<fleet>& f) {
  if (names_cluster_run(a)) return show_cluster_status(read_cluster_run(a.targets[0]), a.json);
  const auto all = f ? ask_fleet(*f) : ask_addresses(a.targets, a.token);
  std::cout << (a.json ? status_json(all) : status_table(all)) << std::flush;
  return all_reached(all) && std::cout ? exit_success : exit_failed;
}

int show_status(const status_arguments& a) {
  std::optional<fleet> f;
  std::error_code error;
  for (const auto& target : a.targets) {
    if (names_cluster_run(a)) break;
    if (!std::filesystem::exists(target, error) && target.find(':') != target.npos) continue;
    if (a.targets.size() > 1) return refuse(target + ": several TARGETs are HOST:PORT each");
    const auto variables = collect_overrides();
    if (!variables) return refuse(variables.error());
    auto file = read_fleet_file(target, *variables);
    if (!file) return refuse(file.error());
    f = *std::move(file);
  }
  int status = status_once(a, f);
  const bool terminal = isatty(STDOUT_FILENO) == 1 && !a.json;
  while (a.every_seconds > 0 && std::cout) {
    ::poll(nullptr, 0, static_cast<int>(a.every_seconds * 1'000));
    if (terminal) unfiltered_stdout() << "\x1b[H\x1b[2J";
    status = status_once(a, f);
  }
  return status;
}

}  // namespace

void add_status(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("status", "Show the status of running hosts");
  auto a = std::make_shared<status_arguments>();
  command
      ->add_option("TARGET", a->targets,
                   "A fleet file, the `--report` folder of `starling up --on`, or the metrics "
                   "addresses (`HOST:PORT`) of one or more hosts")
      ->required()
      ->type_name("");
  command->add_flag("--json", a->json, "Print JSON instead of a table");
  command->add_option("--every", a->every_seconds, "Refresh every `N` seconds until Ctrl-C")
      ->check(whole_number(1, 86'400))
      ->type_name("N");
  add_token_file(*command, "--metrics-token-file", a->token,
                 "File (mode 0600) whose first line is the token of the metrics addresses");
  command->footer(
      "The exit status is 1 if any host did not respond, or on a cluster has failed or stopped.");
  command->callback([a, &status] { status = show_status(*a); });
}

}  // namespace starling::deploy
