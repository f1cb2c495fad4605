#include "deploy/library/state/access_log_driver.hpp"

#include <stdexcept>
#include <system_error>

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/audit/verification_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"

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

}  // namespace

std::string append_access(const std::filesystem::path& folder, const command_access& access,
                          const compliance_options& compliance) try {
  const auto key = key_of_run(compliance);
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return folder.string() + ": cannot be created: " + error.message();
  const auto lock_file = folder / "audit-log.lock";
  if (!std::filesystem::is_empty(folder, error) && !std::filesystem::exists(lock_file, error))
    return folder.string() + ": it holds other files, and the log needs a folder of its own";
  const auto lock = actors::file_lock::take(lock_file, {.waits = true, .creates_with = 0600});
  if (!lock) return lock.error().text;
  // A new signature would hide the change.
  if (actors::verify_directory(folder, {}).status == run_status::altered)
    return folder.string() + ": it was altered, as `starling verify` shows; move it away";
  actors::audit_log_options options{actors::one_time_signer(), folder, {}, true};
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

std::filesystem::path access_log_of_model(const std::filesystem::path& model) {
  std::error_code unknown;
  auto folder = std::filesystem::canonical(model, unknown);
  if (!std::filesystem::is_directory(folder, unknown)) folder = folder.parent_path();
  const bool is_run = !folder.empty() && exists(folder / "run.json", unknown);
  return is_run && run_logs_access(folder) ? folder.string() + ".access" : "";
}

void log_prediction(const std::filesystem::path& folder, const std::string& file) {
  if (folder.empty()) return;
  const auto problem =
      append_access(folder, {file.empty() ? "examples in memory" : file, "table", "predict"}, {});
  if (!problem.empty())
    throw std::runtime_error("this use of the data cannot be logged: " + problem +
                             "; give the model another folder for its access log");
}

}  // namespace starling::deploy
