#include "deploy/cli/inputs/access_log.hpp"

#include <iostream>
#include <system_error>

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/audit/verification_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::deploy {

namespace {

/// Not if the folder's swarm file is missing or encrypted.
bool run_logs_access(const std::filesystem::path& folder) try {
  const auto swarm = YAML::LoadFile(folder / "swarm.yaml");
  return swarm["compliance"] && swarm["compliance"]["log_access"].as<bool>(false);
} catch (const std::exception&) {
  return false;
}

std::string logged_source(const std::string& source) {
  std::error_code unknown;
  if (source == "-") return "the standard input";
  if (!std::filesystem::exists(source, unknown)) return source;
  return std::filesystem::absolute(source, unknown).lexically_normal();
}

/// `usual`: empty unless the settings ask for a log.
std::string log_in_named_or_usual(const std::optional<std::string>& named,
                                  const std::filesystem::path& usual, const command_access& access,
                                  const compliance_options& compliance) {
  if (named) {
    const auto problem = append_access(*named, access, compliance);
    return problem.empty() ? "" : "--access-log: " + problem;
  }
  if (usual.empty()) return {};
  const auto problem = append_access(usual, access, compliance);
  if (problem.empty()) {
    std::cerr << "this use of the data is logged in " << messages::printable(usual.string())
              << '\n';
  } else {
    print_warnings({"this use of the data is NOT logged, despite compliance.log_access: " +
                    problem + "; name another folder with --access-log"});
  }
  return {};
}

}  // namespace

void add_access_log_flag(CLI::App& command, std::optional<std::string>& folder) {
  command
      .add_option("--access-log", folder,
                  "Add this use of the data to the signed log in this folder. Default with "
                  "`compliance.log_access`: the path of the run folder or swarm file, with "
                  "`.access` added")
      ->type_name("DIR");
}

std::string append_access(const std::filesystem::path& folder, const command_access& access,
                          const compliance_options& compliance) try {
  const auto key = key_of_run(compliance);
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return folder.string() + ": cannot be created: " + error.message();
  const auto lock_file = folder / "audit-log.lock";
  if (!std::filesystem::is_empty(folder, error) && !std::filesystem::exists(lock_file, error))
    return folder.string() + ": it holds other files, and the log needs a folder of its own";
  const auto lock = actors::file_lock::take(lock_file, {.waits = true, .creates_with = 0666});
  if (!lock) return lock.error().text;
  // A new signature would hide the change.
  if (actors::verify_directory(folder, {}).status == run_status::altered)
    return folder.string() + ": it was altered, as `starling verify` shows; move it away";
  actors::audit_log_options options{actors::one_time_signer(), folder, {}, true};
  options.on_problem = [](const std::string& text) { print_warnings({text}); };
  if (key) options.seal = [&key](const auto& record) { return actors::seal_record(record, *key); };
  actors::audit_log log(options);
  log.append(actors::access_record({process_user(), static_cast<std::uint64_t>(::getpid()), "",
                                    logged_source(access.source), access.use, access.purpose}));
  log.finish(actors::result_record({}, {}));
  const auto problem = log.close();
  return problem.empty() ? actors::write_manifest(folder, options.signer) : problem;
} catch (const std::exception& e) {
  return e.what();
}

std::string log_access_of_swarm(const std::optional<std::string>& named,
                                const std::filesystem::path& file, const swarm_options& options,
                                std::string_view purpose) {
  const auto* path = optimizers::path_of(options.data);
  const bool has_path = path != nullptr && !path->empty();
  return log_in_named_or_usual(
      named, options.compliance.log_access ? file.string() + ".access" : "",
      {has_path ? path->string() : "generated data", "train", purpose}, options.compliance);
}

std::string log_access_of_model(const std::optional<std::string>& named,
                                const std::filesystem::path& model, const command_access& access) {
  std::error_code unknown;
  auto folder = std::filesystem::canonical(model, unknown);
  if (!std::filesystem::is_directory(folder, unknown)) folder = folder.parent_path();
  const bool is_run = !folder.empty() && exists(folder / "run.json", unknown);
  return log_in_named_or_usual(
      named, is_run && run_logs_access(folder) ? folder.string() + ".access" : "", access, {});
}

}  // namespace starling::deploy
