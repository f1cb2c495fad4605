#include "deploy/cli/privacy/compliance_commands.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/audit/decryption_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/report/verify_run.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

struct decrypt_arguments {
  std::string path;
  std::string key;
  std::string passphrase;
  std::string output;
};

int decrypt_one_file(const decrypt_arguments& a, const actors::file_cipher& key) {
  using std::filesystem::perms;
  std::error_code unknown;
  for (const auto& input : {a.path, a.key, a.passphrase}) {
    if (std::filesystem::equivalent(input, a.output, unknown)) {
      return refuse("-o: it would replace " + input);
    }
  }
  if (const auto why = unwritable_file(a.output); !why.empty()) return refuse("-o: " + why);
  const auto opened = actors::decrypt_file(a.path, key);
  if (!opened) return refuse(opened.error());
  auto problem = actors::pending_file(a.output).replace_with(
      opened->content, perms::owner_read | perms::owner_write);
  if (problem.empty() && opened->torn) problem = a.path + ": its last record is incomplete";
  return problem.empty() ? exit_success : refuse(problem, exit_failed);
}

int decrypt_run_directory(const decrypt_arguments& a, const actors::file_cipher& key) {
  namespace fs = std::filesystem;
  const auto found = verify_run(a.path);
  if (found.status == run_status::expired) return refuse(a.path + " has expired");
  const auto relative = fs::relative(fs::absolute(a.output), a.path);
  if (!relative.empty() && *relative.begin() != "..") {
    return refuse("-o: " + a.output + " lies in " + a.path + "; name a folder outside it");
  }
  const bool is_new = !fs::exists(a.output);
  actors::output_directory output;
  if (const auto why = output.claim(a.output); !why.empty()) return refuse("-o: " + why);
  if (!fs::is_empty(a.output)) return refuse("-o: " + a.output + " is not empty");
  if (is_new) fs::permissions(a.output, fs::perms::owner_all);
  auto done = actors::decrypt_directory(a.path, a.output, key);
  if (done.written.empty()) {
    output.release();
    return refuse(a.path + ": " +
                  (done.problems.empty() ? "it has no encrypted file" : done.problems.front()));
  }
  for (const auto& one : found.problems) {
    done.problems.push_back(one.file + " does not verify: " + one.detail);
  }
  for (const auto& problem : done.problems) refuse(problem);
  std::cout << "decrypted " << done.written.size() << " files into " << a.output << std::endl;
  return done.problems.empty() && std::cout ? exit_success : exit_failed;
}

int decrypt_path(const decrypt_arguments& a) {
  try {
    const auto key = read_run_key(a.key, a.passphrase);
    if (!key) return refuse("--key or --passphrase is required");
    std::error_code unknown;
    return std::filesystem::is_directory(a.path, unknown) ? decrypt_run_directory(a, *key)
                                                          : decrypt_one_file(a, *key);
  } catch (const std::invalid_argument& e) {
    return refuse(e.what());
  }
}

struct expire_arguments {
  std::vector<std::string> directories;
  bool dry_run = false;
};

std::string expiry_text(const actors::expiry_outcome& done, bool dry_run) {
  using state = actors::expiry_outcome::state;
  if (done.what == state::no_retention) return "no retention\n";
  if (done.what == state::running) return "its run is still going\n";
  if (done.what == state::expired_before) return "already expired\n";
  if (done.what == state::not_due) return "expires at " + actors::utc_text(done.due) + '\n';
  auto text = done.what == state::failed ? "not expired\n"
                                         : "expired at " + actors::utc_text(done.due) + '\n';
  for (const auto& name : done.deleted) {
    text += (dry_run ? "  would delete " : "  deleted ") + name + '\n';
  }
  for (const auto& name : done.kept) text += "  kept " + name + '\n';
  return text;
}

int expire_directories(const expire_arguments& a) {
  for (const auto& root : a.directories) {
    std::error_code unknown;
    if (!std::filesystem::is_directory(root, unknown)) return refuse(root + " is not a folder");
  }
  const auto now =
      std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
  int status = exit_success;
  const auto complain = [&status](const std::string& problem) {
    status = refuse(messages::printable(problem), exit_failed);
  };
  for (const auto& root : a.directories) {
    if (const auto& expire_site = module_commands().expire_site;
        expire_site && expire_site(root, a.dry_run))
      continue;
    const auto found = actors::find_run_directories(root);
    std::ranges::for_each(found.problems, complain);
    if (found.directories.empty()) std::cout << root << ": no run folder\n";
    for (const auto& directory : found.directories) {
      const auto done = expire_run(directory, now, a.dry_run);
      std::cout << messages::printable(directory.string()) << ": " << expiry_text(done, a.dry_run)
                << std::flush;
      for (const auto& problem : done.problems) complain(directory.string() + ": " + problem);
    }
  }
  return std::cout.flush() ? status : exit_failed;
}

}  // namespace

void add_decrypt(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("decrypt", "Decrypt the folder or a file of an encrypted run");
  auto a = std::make_shared<decrypt_arguments>();
  command
      ->add_option("FILE", a->path,
                   "A run folder, or one file that a run with `compliance.encrypt` has written")
      ->required()
      ->type_name("");
  add_decryption_flags(*command, a->key, a->passphrase);
  command
      ->add_option("-o,--output", a->output,
                   "For a folder, a new or empty folder. For a file, a file or `/dev/stdout`")
      ->required()
      ->type_name("OUT");
  command->footer(
      "Only its owner can read the output. It is not signed, and does not expire. The exit status "
      "is 1 if the folder does not verify or a file is damaged; the other files are written.");
  command->callback([a, &status] { status = decrypt_path(*a); });
}

void add_expire(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("expire", "Delete the files of runs whose retention has passed");
  auto a = std::make_shared<expire_arguments>();
  command->add_option("DIR", a->directories, "Run folders, or folders that are searched for them")
      ->required()
      ->type_name("");
  command->add_flag("--dry-run", a->dry_run, "Print what would be deleted, and delete nothing");
  command->footer(
      "Only runs with `compliance.retention_days` expire, and only the files that their signed log "
      "names. The manifest, the tree heads, the leaf hashes and the privacy ledger stay. The exit "
      "status is 1 if a file that is due remains, or a log does not verify.");
  command->callback([a, &status] { status = expire_directories(*a); });
}

}  // namespace starling::deploy
