#include "deploy/cli/fleet/cluster_commands.hpp"

#include <algorithm>
#include <iostream>
#include <set>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "actors/system/file_lock_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/cluster/delivery_driver.hpp"
#include "deploy/fleet/cluster/follow_driver.hpp"
#include "deploy/fleet/cluster/slurm_job_driver.hpp"
#include "deploy/fleet/guard.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

using host_stage = host_progress::stage;

/// Stops what is left of the run, and brings its model to the report's folder if there is one.
delivery collect_run(cluster_run& run, engine& cluster, std::vector<host_progress> hosts) {
  const auto turn =
      actors::file_lock::take(run.folder / "fetch.lock", {.waits = true, .creates_with = 0600});
  run.is_delivered = read_cluster_run(run.folder).is_delivered;
  if (run.is_delivered) return deliver(run, {run.hosts.size(), {host_stage::succeeded}});
  cluster.stop();
  const auto after = cluster.look();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (!hosts[i].has_ended() && hosts[i].now != host_stage::blocked) hosts[i] = after[i];
  }
  if (std::ranges::count(hosts, host_stage::succeeded, &host_progress::now) > 0) cluster.fetch();
  auto done = deliver(run, hosts);
  if (!done.kept.empty()) log_line("the earlier run is now in " + done.kept.string());
  if (!done.from) return done;
  run.is_delivered = true;
  write_cluster_run(run);
  cluster.remove();
  remove(scrape_targets_file(run));
  return done;
}

void show_end_of_log(const std::filesystem::path& file, const std::string& host) {
  constexpr std::size_t lines_max = 15;
  const auto log = read_whole(file);
  const auto lines = read_logged_lines(log ? *log : "");
  for (const auto& line : std::span(lines).last(std::min(lines.size(), lines_max)))
    std::cerr << host << " | " << line.text << '\n';
}

/// Returns the exit status.
int explain_missing_model(const cluster_run& run, const std::vector<fleet_result>& results) {
  if (exists(run.report() / "run.json"))
    log_line("warning: " + run.report().string() + " still holds the model of an earlier run");
  const auto is_wrong_input = [](const auto& one) { return one.outcome.status == exit_usage; };
  auto first = std::ranges::find_if(results, is_wrong_input);
  const int status = first != results.end() ? exit_usage : exit_failed;
  if (first == results.end()) {
    first = std::ranges::find_if(
        results, [](const auto& one) { return one.outcome.now == host_outcome::state::failed; });
  }
  if (first == results.end()) {
    return refuse(
        "the run has ended without a verified model; the same `starling up` goes on from "
        "its checkpoints",
        exit_failed);
  }
  const auto log = run.log_file(static_cast<std::size_t>(first - results.begin()));
  show_end_of_log(exists(log) ? log : run.folder / "slurm.log", first->host);
  const auto& why = first->outcome.why;
  return refuse(first->host + " has failed" + (why.empty() ? "" : ": " + why) +
                    (exists(log) ? "; its log is " + log.string() : ""),
                status);
}

int show_delivery(const cluster_run& run, const delivery& done, const result_flags& shown) {
  const auto json = results_json(done.results);
  bool is_written = true;
  if (shown.json && shown.json != "-") {
    const auto written = write_whole(*shown.json, json);
    is_written = static_cast<bool>(written);
    if (!written) refuse(written.error());
  }
  std::cout << (shown.json == "-" ? json : results_table(done.results)) << std::flush;
  if (!done.from) return explain_missing_model(run, done.results);
  std::set<std::string> told;
  for (const auto& one : done.results) {
    if (!one.found || !one.found->succeeded()) {
      log_line("warning: " + one.host + " has no report of the finished run");
      continue;
    }
    for (const auto& text : one.found->warnings) {
      if (told.insert(text).second) log_line("warning: " + one.host + ": " + text);
    }
  }
  (shown.json == "-" ? std::cerr : std::cout)
      << "The verified model and report are in " << run.report().string() << std::endl;
  return is_written && std::cout ? exit_success : exit_failed;
}

int with_stored_run(const std::string& path, const std::function<int(cluster_run)>& act) {
  if (!has_cluster_run(path)) {
    return refuse(path + ": no run on a cluster has this report, for there is no " +
                  cluster_run{cluster_folder_of(path)}.file().string());
  }
  return act(read_cluster_run(path));
}

int take_run_down(cluster_run run, bool cleans) {
  const auto cluster = engine_of(run);
  const auto done = run.is_delivered ? delivery() : collect_run(run, *cluster, cluster->look());
  if (done.from) std::cout << "It had finished; its model is in " << run.report().string() << '\n';
  if (cleans) {
    cluster->remove();
    remove(scrape_targets_file(run));
    remove_all(run.folder);
    return print_text("Deleted " + run.name + " and " + run.folder.string() + '\n');
  }
  if (run.is_delivered) return print_text("Nothing of " + run.name + " is left on the cluster.\n");
  return print_text(
      "Stopped " + run.name +
      ". The same `starling up` goes on from its checkpoints; --clean deletes them.\n");
}

void add_run_argument(CLI::App& command, std::string& into) {
  command.add_option("DIR", into, "The `--report` folder of `starling up --on`")
      ->required()
      ->type_name("");
}

}  // namespace

int attach_to_run(cluster_run run, const result_flags& shown) {
  heed_end_signals();
  work_has_begun();
  const auto cluster = engine_of(run);
  const auto hosts =
      run.is_delivered
          ? std::vector<host_progress>()
          : follow_run(run, *cluster, shown.quiet ? nullptr : &std::cerr, asked_to_end());
  if (hosts) return show_delivery(run, collect_run(run, *cluster, *hosts), shown);
  const auto report = shell_quoted(run.report().string());
  return refuse("the run goes on without this command\nhint: starling attach " + report +
                    ", or starling down " + report,
                exit_failed);
}

int show_cluster_status(const cluster_run& run, bool as_json) {
  const auto cluster = engine_of(run);
  const auto hosts = run.is_delivered
                         ? std::vector<host_progress>(run.hosts.size(), {host_stage::succeeded})
                         : cluster->look();
  std::optional<std::uint64_t> round;
  const auto saved = read_whole(run.log_file(0));
  const auto recent = run.is_delivered ? "" : cluster->read_log(0);
  for (const auto& line : read_logged_lines(recent.empty() && saved ? *saved : recent)) {
    if (line.round) round = line.round;
  }
  nlohmann::ordered_json all{{"name", run.name},
                             {"engine", engine_names[static_cast<std::size_t>(run.engine)]},
                             {"round", round.value_or(0)},
                             {"fetched", run.is_delivered}};
  std::vector<std::vector<std::string>> rows{{"host", "at", "state", "restarts", "why"}};
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto& host = hosts[i];
    all["hosts"].push_back({{"host", run.hosts[i]},
                            {"at", host.place},
                            {"state", host.stage_name()},
                            {"restarts", host.restarts},
                            {"why", host.reason}});
    rows.push_back({run.hosts[i], host.place, std::string(host.stage_name()),
                    std::to_string(host.restarts), host.reason});
  }
  const auto heading = run.name + (round ? ", after round " + std::to_string(*round) : "") +
                       (run.is_delivered ? "; its model is in " + run.report().string() : "");
  const int status = print_text(as_json ? all.dump(2) + '\n' : heading + '\n' + text_table(rows));
  const auto is_down = [](const host_progress& host) {
    return host.now == host_stage::failed || host.now == host_stage::blocked ||
           host.now == host_stage::stopped;
  };
  return std::ranges::any_of(hosts, is_down) ? exit_failed : status;
}

void add_attach(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("attach", "Follow a run on a cluster, and fetch its verified model");
  auto path = std::make_shared<std::string>();
  auto shown = std::make_shared<result_flags>();
  add_run_argument(*command, *path);
  command
      ->add_option("--json", shown->json,
                   "Write the outcome of each host as JSON to this file, or to stdout with `-`")
      ->type_name("OUT");
  command->add_flag("--quiet", shown->quiet, "Do not print progress");
  command->footer(
      "Ctrl-C leaves the run going. The exit status is 0 only if the run's model is in the "
      "folder.");
  command->callback([path, shown, &status] {
    status =
        with_stored_run(*path, [&](auto run) { return attach_to_run(std::move(run), *shown); });
  });
}

void add_down(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("down", "Stop a run on a cluster, or delete it");
  auto path = std::make_shared<std::string>();
  add_run_argument(*command, *path);
  const auto* cleans = command->add_flag("--clean")->description(
      "Also delete its checkpoints, keys and logs, on the cluster and here. The report stays");
  command->footer("The hosts save their last round first. A run that has finished is fetched.");
  command->callback([path, cleans, &status] {
    status = with_stored_run(
        *path, [&](auto run) { return take_run_down(std::move(run), cleans->count() > 0); });
  });
}

void add_slurm_job(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "slurm-job", "Run the hosts inside a Slurm job; `up --on slurm` submits this");
  auto path = std::make_shared<std::string>();
  add_run_argument(*command, *path);
  const auto* is_task = command->add_flag("--task")->description("Run the host of one `srun` task");
  command->callback([path, is_task, &status] {
    status = with_stored_run(*path, [&](const cluster_run& run) {
      if (!*is_task) return run_batch_step(run, std::filesystem::read_symlink("/proc/self/exe"));
      run_slurm_task(run);
      return exit_success;
    });
  });
}

}  // namespace starling::deploy
