#include <algorithm>
#include <cmath>
#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/audit/manifest/manifest.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/cluster_commands.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/cluster/cluster_swarm.hpp"
#include "deploy/fleet/cluster/engine.hpp"
#include "deploy/fleet/guard.hpp"
#include "deploy/fleet/provision/shipped_code.hpp"
#include "deploy/fleet/schedulers/kubernetes_objects.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/token_file_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

/// Ends the command with status 2.
struct wrong_request : std::runtime_error {
  using runtime_error::runtime_error;
};

template <class T>
T accepted(messages::result<T, config_error> made) {
  if (!made) throw wrong_request(to_string(made.error()));
  return *std::move(made);
}

std::uint64_t mebibytes_in(const char* flag, const std::string& text) {
  static const std::map<std::string, double> units{
      {"M", 1},      {"Mi", 1},      {"MiB", 1},      {"G", 1024},     {"Gi", 1024},
      {"GiB", 1024}, {"T", 1 << 20}, {"Ti", 1 << 20}, {"TiB", 1 << 20}};
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  const auto unit = units.find(end);
  if (unit == units.end() || !(number > 0) || number * unit->second > 1e9) {
    throw wrong_request(std::string(flag) + ": '" + text +
                        "' is no size (accepted: a number with M, G or T, such as 4G)");
  }
  return static_cast<std::uint64_t>(std::ceil(number * unit->second));
}

std::string read_pod_template(const std::string& file) {
  if (file.empty()) return {};
  auto pod = to_object(accepted(parse_document_file(file, "a pod template")));
  const auto is_part = [&](const char* key) { return pod.contains(key) && pod[key].is_object(); };
  if (pod.is_object() && pod.value("kind", kubernetes_object("Pod")) == "Pod") {
    pod.erase("kind");
    pod.erase("apiVersion");
  }
  const std::size_t parts = (is_part("metadata") ? 1 : 0) + (is_part("spec") ? 1 : 0);
  if (parts == 0 || parts != pod.size()) {
    throw wrong_request("--pod-template: " + file +
                        " is not a pod template (accepted: a map with metadata and spec)");
  }
  for (const char* list : {"/spec/containers", "/spec/volumes"}) {
    const kubernetes_object::json_pointer at(list);
    if (pod.contains(at) && !pod[at].is_array())
      throw wrong_request("--pod-template: " + file + ": " + at.back() + " must be a list");
  }
  return pod.dump();
}

void reject_flags_of_other_engine(const cluster_flags& flags, engine_kind engine) {
  const auto& pods = flags.kubernetes;
  if (engine == engine_kind::kubernetes && !flags.sbatch_options.empty())
    throw wrong_request("--sbatch needs --on slurm; Kubernetes takes --pod-template");
  for (const auto& [flag, is_given] :
       {std::pair{"--claim", !pods.claim.empty()},
        {"--namespace", !pods.name_space.empty()},
        {"--image", !pods.image.empty()},
        {"--pod-template", !pods.pod_template.empty()},
        {"--storage", pods.storage != kubernetes_choices{}.storage}}) {
    if (is_given && engine == engine_kind::slurm)
      throw wrong_request(std::string(flag) + " needs --on kubernetes");
  }
}

std::string program_of_hosts(const std::string& given, engine_kind engine) {
  if (engine == engine_kind::kubernetes) return given.empty() ? "starling" : given;
  if (given.empty()) return fs::read_symlink("/proc/self/exe");
  if (given.find('/') == given.npos) return given;
  if (!fs::is_regular_file(given)) throw wrong_request("--command: " + given + ": no such file");
  return fs::absolute(given).lexically_normal();
}

bool has_usable_name(const fs::path& report) {
  const auto name = (fs::absolute(report).lexically_normal() / "").parent_path();
  return name.has_filename() && name.extension() != ".cluster";
}

/// People share the report's folder, and other files in it would keep it from verifying.
void check_report_folder(const fs::path& report) {
  if (!exists(report)) return;
  if (!is_directory(report))
    throw wrong_request("--report: " + report.string() + " is not a folder");
  if (!is_empty(report) && !exists(report / actors::manifest_file)) {
    throw wrong_request("--report: " + report.string() +
                        " holds other files (accepted: a new or empty folder, or that of a run)");
  }
}

/// An unfinished run of the same swarm keeps its own words, of which its fingerprint is made.
std::string unfinished_text_or(std::string text, const cluster_run& run) {
  if (!has_cluster_run(run.folder) || read_cluster_run(run.folder).is_delivered) return text;
  auto earlier = read_whole(run.source() / "swarm.yaml");
  if (earlier && is_same_cluster_swarm(*earlier, text)) return *std::move(earlier);
  return text;
}

struct described_run {
  cluster_run run;
  fleet hosts{};
};

described_run describe_run(const std::string& file, const fs::path& report,
                           const cluster_flags& flags) {
  cluster_run run{cluster_folder_of(report),
                  flags.engine == engine_names[0] ? engine_kind::slurm : engine_kind::kubernetes};
  reject_flags_of_other_engine(flags, run.engine);
  if (file == standard_input) throw wrong_request("up cannot read the swarm file from stdin");
  if (!has_usable_name(report))
    throw wrong_request("--report: the ending .cluster is kept for the folder beside it");
  const auto overrides =
      accepted(with_script_flags(flags.script, file, accepted(collect_overrides(flags.overrides))));
  auto swarm = accepted(swarm_for_cluster(
      {file, overrides, run.engine, flags.hosts, flags.data, !flags.kubernetes.claim.empty(),
       !flags.kubernetes.pod_template.empty(), !flags.command.empty()}));
  if (swarm.script.empty() && swarm.command.empty() && !flags.includes.empty())
    throw wrong_request("--include needs a script, or objective.command on Kubernetes");
  auto code =
      swarm.script.empty()
          ? read_command_files(file, swarm.command, flags.includes)
          : read_source(source_of(swarm.script, swarm.options.script.module), flags.includes);
  if (!code) throw wrong_request(code.error());
  auto inputs = inputs_of(swarm.options);
  inputs.push_back({"the swarm file", file});
  for (const char* name : {"swarm.yaml", "run.json", "model.safetensors"}) {
    if (auto why = why_replaces_input(report / name, inputs); !why.empty())
      throw wrong_request("--report: " + why);
  }
  check_report_folder(report);
  for (const auto& text : swarm.warnings) log_line("warning: " + text);

  constexpr std::size_t swarm_name_max = 24;
  run.name = "starling-" + kubernetes_name(swarm.options.name, swarm_name_max) + '-' +
             messages::to_hex(fresh_salt().bytes().first(4));
  for (const auto& host : swarm.options.hosts.list) run.hosts.push_back(host.name);
  run.command = program_of_hosts(flags.command, run.engine);
  if (!flags.start_from.empty())
    run.flags = {"--start-from", path_on_host(flags.start_from, run.engine)};
  run.resources = flags.resources;
  if (!flags.memory.empty()) run.resources.mebibytes = mebibytes_in("--memory", flags.memory);
  run.serves_metrics = !flags.no_metrics;
  run.has_given_metrics_token = !flags.metrics_token.empty();
  run.sbatch_options = flags.sbatch_options;
  run.kubernetes = flags.kubernetes;
  run.kubernetes.storage = std::to_string(mebibytes_in("--storage", run.kubernetes.storage)) + "Mi";
  run.kubernetes.pod_template = read_pod_template(flags.kubernetes.pod_template);
  if (run.engine == engine_kind::kubernetes && run.kubernetes.image.empty())
    run.kubernetes.image = swarm.script.empty() ? "starling:" STARLING_VERSION
                                                : "starling:" STARLING_VERSION "-python";
  auto text = unfinished_text_or(std::move(swarm.text), run);
  auto decisive = text + shell_line(run.flags) + '\n' + run.kubernetes.claim;
  for (const auto& one : *code) {
    run.code.push_back(one.name);
    decisive += '\n' + one.name + ' ' + actors::sha256(one.content);
  }
  run.fingerprint = actors::sha256(decisive);
  auto hosts = fleet_of(run, std::move(text), *std::move(code));
  return {std::move(run), std::move(hosts)};
}

std::string plan_of(const described_run& next) {
  auto text = "The hosts get this swarm file, with their addresses and keys:\n\n" +
              next.hosts.swarm_text + '\n';
  if (!next.run.code.empty()) text += "They get the code " + shell_line(next.run.code) + "\n\n";
  text += engine_of(next.run)->plan(next.hosts);
  if (has_cluster_run(next.run.folder)) {
    const auto earlier = read_cluster_run(next.run.folder);
    if (!earlier.is_delivered) {
      text += "\nThis --report has the unfinished run " + earlier.name +
              (earlier.fingerprint == next.run.fingerprint
                   ? ". On the same cluster it goes on, under that name.\n"
                   : ", with other settings or code. Only --continue goes on with it.\n");
    }
  }
  return text + "\nThe report goes to " + next.run.report().string() +
         ", and keys, logs and the hosts' files to " + next.run.folder.string() +
         ".\nNothing was done; --yes does it.\n";
}

fs::path keep_earlier_folder(const cluster_run& earlier) {
  for (int number = 1;; ++number) {
    auto kept = earlier.report().concat('.' + std::to_string(number) + ".cluster");
    if (exists(kept)) continue;
    rename(earlier.folder, kept);
    return kept;
  }
}

/// Returns whether `next` continues the run in its folder, whose name it then has.
bool takes_over(cluster_run& next, const cluster_run& earlier, bool despite_changes) {
  if (earlier.is_delivered) return false;
  const auto hosts = engine_of(earlier)->look();
  const auto report = shell_quoted(earlier.report().string());
  if (!std::ranges::all_of(hosts, &host_progress::has_ended)) {
    throw wrong_request(
        "the earlier run of this --report is still on the cluster\nhint: starling "
        "attach " +
        report + ", or starling down " + report);
  }
  if (std::ranges::count(hosts, host_progress::stage::succeeded, &host_progress::now) > 0) {
    throw wrong_request(
        "the earlier run of this --report has finished, and its model has not been "
        "fetched\nhint: starling attach " +
        report);
  }
  const bool is_at_same_place = next.engine == earlier.engine && next.hosts == earlier.hosts &&
                                next.kubernetes.context == earlier.kubernetes.context &&
                                next.kubernetes.name_space == earlier.kubernetes.name_space;
  if (despite_changes && !is_at_same_place)
    throw wrong_request("--continue: the earlier run has other hosts, or is on another cluster");
  if (!is_at_same_place || (next.fingerprint != earlier.fingerprint && !despite_changes))
    return false;
  next.name = earlier.name;
  return true;
}

void submit_run(described_run& next, const cluster_flags& flags) {
  auto& run = next.run;
  if (run.engine == engine_kind::kubernetes) pin_kubernetes_context(run.kubernetes);
  const auto earlier =
      has_cluster_run(run.folder) ? std::optional(read_cluster_run(run.folder)) : std::nullopt;
  if (!earlier && exists(run.folder) && !is_empty(run.folder))
    throw wrong_request("--report: " + run.folder.string() + " is in the way; name another folder");
  const bool continues = earlier && takes_over(run, *earlier, flags.despite_changes);
  try {
    engine_of(run)->check(next.hosts);
  } catch (const std::runtime_error& error) {
    throw wrong_request(error.what());
  }
  if (continues) log_line("the unfinished run goes on from its checkpoints");
  if (earlier && !continues) {
    const auto kept = keep_earlier_folder(*earlier).string();
    log_line(earlier->is_delivered
                 ? "the files of the earlier run's hosts are now in " + kept
                 : "a new run begins, because the unfinished one has other settings or code; "
                   "starling down --clean " +
                       shell_quoted(kept) + " deletes that one");
  }
  write_source(run, next.hosts);
  write_private_file(run.metrics_token_file(),
                     (run.has_given_metrics_token ? flags.metrics_token : fresh_token()) + '\n');
  write_cluster_run(run);
  engine_of(run)->submit();
  log_line("submitted " + run.name);
}

void add_kubernetes_flags(CLI::App& command, kubernetes_choices& into, CLI::Option* on) {
  const auto add = [&](const char* name, std::string& value, const char* type, const char* help) {
    command.add_option(name, value, help)->type_name(type)->needs(on);
  };
  add("--namespace", into.name_space, "NAME", "Kubernetes namespace. Default: that of `kubectl`");
  add("--claim", into.claim, "NAME",
      "Kubernetes volume claim with the data, in which relative paths begin. `{host}` stands for "
      "each host's name");
  add("--storage", into.storage, "SIZE",
      "Size of each host's own volume on Kubernetes. Default: `10G`");
  add("--pod-template", into.pod_template, "FILE",
      "YAML with `metadata` and `spec` that is merged into each host's pod");
}

}  // namespace

void add_cluster_flags(CLI::App& command, cluster_flags& into) {
  auto* on = command
                 .add_option("--on", into.engine,
                             "Run a swarm file on this scheduler, through `sbatch` or `kubectl`")
                 ->check(one_word_of({engine_names.begin(), engine_names.end()}))
                 ->type_name("WORD");
  const auto before = command.get_options().size();
  command
      .add_option("--hosts", into.hosts,
                  "Number of hosts, or their names with commas between them. Default: `hosts.list`")
      ->type_name("N");
  add_override_flags(command, into.overrides);
  command
      .add_option("--data", into.data,
                  "The hosts' data, as they see it. `{host}` stands for each host's name")
      ->type_name("PATH");
  command.add_option("--start-from", into.start_from, "The first model, as the hosts see it")
      ->type_name("PATH");
  command
      .add_option("--command", into.command,
                  "The hosts' program, which takes the arguments of `starling`. Default: this one, "
                  "or the image's")
      ->type_name("PROGRAM");
  command.add_option("--cpus", into.resources.cpus, "CPUs of each host. Default: `1`")
      ->check(whole_number(1, 4096))
      ->type_name("N");
  command.add_option("--memory", into.memory, "Memory of each host, such as `4G`")
      ->type_name("SIZE");
  command.add_option("--gpus", into.resources.gpus, "GPUs of each host")
      ->check(whole_number(0, 64))
      ->type_name("N");
  command
      .add_option("--sbatch", into.sbatch_options,
                  "An option for `sbatch`, as in `--sbatch=--partition=gpu`")
      ->allow_extra_args(false)
      ->type_name("OPTION");
  command.add_flag("--no-metrics", into.no_metrics,
                   "Do not let the hosts serve Prometheus metrics");
  add_token_file(command, "--metrics-token-file", into.metrics_token,
                 "File (mode 0600) whose first line is the token of the hosts' metrics. Default: "
                 "a new token, which Prometheus gets with the targets")
      ->excludes("--no-metrics");
  command.add_flag("--detach", into.detach, "Return once the run is submitted");
  command.add_flag("--continue", into.despite_changes,
                   "Go on with the unfinished run of `--report` although the code or the settings "
                   "have changed");
  const auto all = command.get_options();
  for (auto* option : std::span(all).subspan(before)) option->needs(on);
  add_kubernetes_flags(command, into.kubernetes, on);
  add_script_flags(command, into.script);
  command.get_option("--config")->needs(on);
  command.get_option("--ranks")->needs(on);
}

int up_on_cluster(const std::string& file, const fs::path& report, bool yes,
                  const cluster_flags& flags, const result_flags& shown) try {
  auto next = describe_run(file, report, flags);
  if (!yes) return print_text(plan_of(next));
  heed_end_signals();
  work_has_begun();
  submit_run(next, flags);
  if (!flags.detach) return attach_to_run(std::move(next.run), shown);
  return print_text("To follow it and fetch its model: starling attach " +
                    shell_quoted(report.string()) + '\n');
} catch (const wrong_request& error) {
  return refuse(error.what());
}

}  // namespace starling::deploy
