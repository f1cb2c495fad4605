#include <filesystem>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <system_error>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/report/verify_run.hpp"

namespace starling::deploy {

namespace {

struct verify_arguments {
  std::string path;
  std::string signer;
  std::vector<std::string> witnesses;
  std::vector<std::string> witness_directories;
  std::string key;
  std::string passphrase;
  bool json = false;
  bool skip_page = false;
};

int verify_run_directory(const verify_arguments& a) {
  const auto& verify_record = module_commands().verify_site_record;
  if (const auto text =
          verify_record ? verify_record(a.path, a.signer, a.witness_directories, a.json) : "";
      !text.empty()) {
    if (a.witnesses.empty()) return print_text(text);
    return refuse("nobody cosigns a site's record; name a fetched result with --witness-dir");
  }
  const auto& verify_fetched = module_commands().verify_fetched_run;
  if (const auto text = verify_fetched ? verify_fetched(a.path, a.signer, a.json) : "";
      !text.empty()) {
    if (a.witnesses.empty() && a.witness_directories.empty()) return print_text(text);
    return refuse(a.path +
                  " has no audit log for --witness or --witness-dir: the sites keep theirs");
  }
  run_verification found;
  try {
    found = verify_run(a.path, {a.signer,
                                a.witnesses,
                                {a.witness_directories.begin(), a.witness_directories.end()},
                                read_run_key(a.key, a.passphrase),
                                std::nullopt,
                                a.skip_page});
  } catch (const std::invalid_argument& e) {
    return refuse(e.what());
  }
  std::cout << (a.json ? to_json(found) : to_text(found)) << std::flush;
  if (found.intact()) return std::cout ? exit_success : exit_failed;
  auto why =
      found.status == run_status::unfinished ? "is unfinished" : std::string("has no manifest");
  if (found.status == run_status::expired) why = "has expired";
  if (!found.problems.empty()) {
    why = "does not verify: " + found.problems[0].file + ": " + found.problems[0].detail;
  }
  return refuse(a.path + ' ' + why, exit_failed);
}

int verify_path(const verify_arguments& a) {
  std::error_code unknown;
  if (a.path != "-" && std::filesystem::is_directory(a.path, unknown)) {
    return verify_run_directory(a);
  }
  if (a.json || !a.witnesses.empty() || !a.witness_directories.empty()) {
    return refuse(a.path +
                  " is not a folder; --json, --witness and --witness-dir need a run folder");
  }
  if (!a.key.empty() || !a.passphrase.empty()) {
    return refuse(a.path + " is not a folder; --key and --passphrase need a run folder");
  }
  const auto& verify_job = module_commands().verify_job_result;
  if (!verify_job)
    return refuse(a.path + " is not a run folder; to verify a job result, " +
                  verify_job.why_missing());
  verify_job(a.path, a.signer);
  return exit_success;
}

}  // namespace

void add_verify(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "verify", "Verify a run folder, a site's record or a job result offline");
  auto a = std::make_shared<verify_arguments>();
  command
      ->add_option("FILE", a->path,
                   "A folder written by `--report`, a site's folder, a file with the output of "
                   "`starling job "
                   "status`, or `-` for such a file on stdin")
      ->required()
      ->type_name("");
  command
      ->add_option("--signer", a->signer,
                   "Peer id of the host or server that must have signed. Without this option, any "
                   "signer is accepted, and only integrity is checked")
      ->check(a_peer_id())
      ->type_name("PEER");
  command->add_flag("--skip-page", a->skip_page,
                    "Check the files that `report.html` is drawn from, but not the page, which "
                    "another release may have redrawn");
  command
      ->add_option("--witness", a->witnesses,
                   "Peer id of another host that must have cosigned the whole audit log")
      ->check(a_peer_id())
      ->allow_extra_args(false)
      ->type_name("PEER");
  command
      ->add_option("--witness-dir", a->witness_directories,
                   "Run folder of another host that you trust. The audit log must be the one "
                   "that this host has cosigned. For a site's record, a fetched result")
      ->allow_extra_args(false)
      ->type_name("DIR");
  add_decryption_flags(*command, a->key, a->passphrase);
  command->add_flag("--json", a->json, "Print the findings about a run folder as JSON");
  command->footer(
      "The exit status is 0 for an intact run. It is 1 if a file was changed, added or removed, a "
      "required signature is missing, the run is unfinished or has expired, or the folder has "
      "no manifest.");
  command->callback([a, &status] { status = verify_path(*a); });
}

}  // namespace starling::deploy
