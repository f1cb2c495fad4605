#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/audit/verification_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/cli/fleet/cluster_commands.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/fleet_driver.hpp"
#include "deploy/fleet/fleet_file.hpp"
#include "deploy/fleet/fleet_plan.hpp"
#include "deploy/fleet/fleet_results.hpp"
#include "deploy/fleet/provision/shipped_code.hpp"
#include "deploy/fleet/schedulers/manifests.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/library/state/run_recorder_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

struct up_arguments {
  std::string file;
  bool yes = false;
  std::optional<std::string> output;
  std::optional<std::string> json;  ///< "-": stdout.
  bool quiet = false;
  std::string services{};
  bool force = false;
  cluster_flags cluster{};
};

int write_services(const up_arguments& a, const fleet& f) {
  const auto memory = request_memory(f.swarm);
  if (!memory.warning.empty()) print_warnings({memory.warning});
  auto image = a.cluster.kubernetes.image;
  if (image.empty())
    image = f.code.empty() ? "starling:" STARLING_VERSION : "starling:" STARLING_VERSION "-python";
  for (const auto& one : service_files(f, image, memory)) {
    const auto path = fs::path(a.services) / one.name;
    fs::create_directories(path.parent_path());
    actors::pending_file file(path);
    auto wrong = file.write(one.content, static_cast<fs::perms>(one.rights));
    if (wrong.empty()) wrong = file.publish(a.force);
    if (!wrong.empty()) return refuse(wrong, exit_failed);
    std::cout << path.string() << '\n';
  }
  return exit_success;
}

/// Prints the results, and writes them where that was asked for.
bool write_results(const up_arguments& a, const std::vector<fleet_result>& results) {
  bool well = true;
  if (a.json && a.json != "-") {
    const auto written = write_whole(*a.json, results_json(results));
    if (!written) std::cerr << "starling: " << written.error() << '\n';
    well = static_cast<bool>(written);
  }
  std::cout << (a.json == "-" ? results_json(results) : results_table(results)) << std::flush;
  return well && std::cout;
}

/// Each host's directory has received node.log, and is signed again with that host's key. The
/// first host's key signs the directory that holds them all.
bool sign_results(const fleet& f, const fs::path& output) {
  bool well = true;
  const auto sign = [&well](const fleet_host& host, const auto& write) {
    auto signer = signer_of(host.key);
    if (signer) signer->host = host.name;
    const auto problem = signer ? write(*signer) : signer.error();
    if (!problem.empty()) std::cerr << "starling: " << problem << '\n';
    well = well && problem.empty();
  };
  for (const auto& host : f.hosts) {
    std::error_code unknown;
    if (!fs::exists(output / host.name / "run.json", unknown)) continue;
    sign(host, [&](const auto& by) { return actors::extend_manifest(output / host.name, by); });
  }
  sign(f.hosts.front(), [&](const auto& by) { return actors::write_manifest(output, by); });
  return well;
}

/// Moves the reports of an earlier start out of `output`. Returns why the fleet's inputs forbid
/// its outputs; else empty.
std::string keep_earlier_reports(const up_arguments& a, const fleet& f, const fs::path& output) {
  auto inputs = inputs_of(f.swarm);
  inputs.push_back({"the swarm file", f.swarm_path});
  for (const auto& host : f.hosts) inputs.push_back({"the key of " + host.name, host.key});
  if (auto why = why_replaces_input(a.json.value_or(""), inputs); !why.empty())
    return "--json: " + why;
  std::set<std::string> names;
  for (const auto& host : f.hosts) {
    if (auto why = why_holds_input(output / host.name, inputs); !why.empty())
      return "--report: " + why;
    names.insert(host.name);
  }
  tell_kept("run", move_aside(output, names));
  return {};
}

int up(const up_arguments& a) {
  const fs::path output =
      fs::absolute(a.output.value_or((fs::path("runs") / fs::path(a.file).stem()).string()));
  if (a.yes && a.json && a.json != "-") {
    if (const auto why = unwritable_file(*a.json); !why.empty()) return refuse("--json: " + why);
  }
  if (!a.cluster.engine.empty())
    return up_on_cluster(a.file, output, a.yes, a.cluster, {a.json, a.quiet});
  const auto variables = collect_overrides();
  if (!variables) return refuse(variables.error());
  auto listed = read_fleet_file(a.file, *variables);
  if (!listed) {
    const int status = refuse(listed.error());
    if (read_command_swarm(a.file))
      std::cerr << "hint: a swarm file needs --on slurm or --on kubernetes\n";
    return status;
  }
  const auto file =
      with_code(*std::move(listed), {a.cluster.script.file, a.cluster.includes,
                                     a.cluster.script.module, a.cluster.script.arguments});
  if (!file) return refuse(file.error());
  if (const auto why = why_impossible(*file); !why.empty()) return refuse(a.file + ": " + why);
  if (!a.services.empty()) return write_services(a, *file);
  std::error_code error;
  const auto own = fs::read_symlink("/proc/self/exe", error).string();
  if (!a.yes) {
    std::cout << plan_text(*file, own, output) << "\nNothing was done; --yes does it.\n"
              << std::flush;
    return std::cout ? exit_success : exit_failed;
  }
  if (const auto why = keep_earlier_reports(a, *file, output); !why.empty()) return refuse(why);
  for (const auto& host : file->hosts) {
    actors::output_directory folder;
    if (const auto why = folder.claim((output / host.name).string()); !why.empty()) {
      return refuse("--report: " + why);
    }
  }
  fleet_settings settings{own, output, a.quiet ? nullptr : &std::cerr};
  const auto outcomes = run_fleet(*file, settings);
  const bool written = write_results(a, read_results(*file, outcomes, output));
  const bool is_signed = sign_results(*file, output);
  for (const auto& one : outcomes) {
    if (one.now != host_outcome::state::succeeded) return exit_failed;
  }
  return written && is_signed ? exit_success : exit_failed;
}

}  // namespace

void add_up(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("up", "Run a swarm on Slurm or Kubernetes, or a fleet over SSH");
  auto a = std::make_shared<up_arguments>();
  command
      ->add_option("FILE", a->file,
                   "A swarm file with `--on`, or else a fleet file. See `docs/guides/clusters.md` "
                   "and `docs/reference/fleet-file.md`")
      ->required()
      ->type_name("");
  command->add_flag(
      "--yes", a->yes,
      "Start the hosts. Without this option, the command only prints its plan (a dry run)");
  command
      ->add_option("--report", a->output,
                   "Bring the run's report to this folder, or those of a fleet's hosts. Default: "
                   "`runs/NAME` for the file `NAME.yaml`")
      ->type_name("DIR");
  command
      ->add_option("--json", a->json,
                   "Write the outcome of each host as JSON to this file, or to stdout with `-`")
      ->type_name("OUT");
  command->add_flag("--quiet", a->quiet,
                    "Do not print the hosts' output. It is still written to their logs");
  command
      ->add_option("--services", a->services,
                   "Write systemd units, Kubernetes manifests and a Containerfile to this new "
                   "folder instead of starting the hosts")
      ->excludes("--yes")
      ->type_name("DIR");
  command
      ->add_option(
          "--image", a->cluster.kubernetes.image,
          "Container image of the hosts on Kubernetes. For a script, `-python` is added to the "
          "default. Default: `starling:" STARLING_VERSION "`")
      ->type_name("NAME");
  add_cluster_flags(*command, a->cluster);
  add_include_flag(*command, a->cluster.includes);
  command->get_option("--on")->excludes("--services");
  command->footer(
      "With `--on`, the run outlives this command and Ctrl-C; see `attach`, `status` and `down`.\n"
      "With a fleet, Ctrl-C stops the hosts gracefully, and a second Ctrl-C kills them. A host "
      "also "
      "stops by itself if this command ends in any other way or the connection to the host is "
      "lost.");
  command
      ->add_flag("--force", a->force, "Replace the files that an earlier `--services` has written")
      ->needs("--services");
  command->callback([a, &status] { status = up(*a); });
}

}  // namespace starling::deploy
