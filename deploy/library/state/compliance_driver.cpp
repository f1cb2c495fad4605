#include "deploy/library/state/compliance_driver.hpp"

#include <array>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <utility>

#include <pwd.h>
#include <unistd.h>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/audit/manifest/manifest.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/system/output_place_driver.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/library/state/key_file_driver.hpp"

starling::run_key starling::read_run_key(const std::filesystem::path& key_file,
                                         const std::filesystem::path& passphrase_file) {
  if (!passphrase_file.empty()) {
    if (!key_file.empty()) throw std::invalid_argument("name a key or a passphrase, not both");
    auto phrase = deploy::read_passphrase(passphrase_file);
    if (!phrase) throw std::invalid_argument(phrase.error());
    return std::make_shared<const actors::file_cipher>(*std::move(phrase));
  }
  if (key_file.empty()) return nullptr;
  const auto key = deploy::read_file_key(key_file);
  if (!key) {
    throw std::invalid_argument(key.error() +
                                " (accepted: a key file of `starling keygen --checkpoint`)");
  }
  return std::make_shared<const actors::file_cipher>(*key);
}

namespace starling::deploy {

namespace {

/// The name that the manifest of `directory` gives to `path`: "." for itself, none outside it.
std::optional<std::string> name_in_report(const std::filesystem::path& directory,
                                          const std::filesystem::path& path) {
  std::error_code error;
  const auto real = [&error](const std::filesystem::path& one) {
    const auto whole = std::filesystem::absolute(actors::place_of(one).path, error);
    const auto found = std::filesystem::weakly_canonical(whole, error);
    return found.has_filename() ? found : found.parent_path();
  };
  const auto relative = real(path).lexically_relative(real(directory));
  if (directory.empty() || relative.empty() || *relative.begin() == "..") return std::nullopt;
  return actors::manifest_name(relative.native());
}

void plan_retention(const swarm_options& options, const run_outputs& outputs,
                    compliance_plan& plan) {
  auto& policy = plan.retention.emplace();
  policy.days = options.compliance.retention_days;
  const auto inside = [&](const char* what, const std::filesystem::path& path) {
    auto name = path.empty() ? std::nullopt : name_in_report(outputs.report, path);
    if (!path.empty() && !name) {
      plan.warnings.push_back("compliance.retention_days does not cover " +
                              (what + (' ' + path.string())) + ": only files inside " +
                              outputs.report.string() + " expire");
    }
    return name;
  };
  const auto checkpoint =
      options.checkpoint.enabled() ? options.checkpoint.path : std::filesystem::path();
  for (const auto& name :
       {inside("checkpoint.path", checkpoint), inside("--outgoing", outputs.outgoing),
        inside("--json", outputs.json), inside("program.log", options.program.log),
        inside("aggregation.reputation.path", options.aggregation.reputation.path)}) {
    if (name) policy.files.insert(*name);
  }
  if (const auto name = inside("--evidence", outputs.evidence)) {
    policy.evidence = *name == "." ? "" : *name + '/';
  }
  const auto now =
      std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
  const auto days = static_cast<std::int64_t>(policy.days);
  plan.remarks.push_back(
      "the files in " + outputs.report.string() + " expire " + std::to_string(days) +
      (days == 1 ? " day" : " days") + " after the run ends, not before " +
      actors::utc_text(now + std::chrono::days(days)) +
      "; nothing deletes them until you run `starling expire " + outputs.report.string() + '`');
}

void check_compliance(const swarm_options& options, bool has_report) {
  const auto& asked = options.compliance;
  const bool has_secret = !asked.key.empty() || !asked.passphrase.empty();
  if (asked.encrypt && !has_secret) {
    throw invalid_swarm("compliance.encrypt",
                        "it needs compliance.key, a file that `starling keygen --checkpoint` "
                        "creates, or compliance.passphrase");
  }
  if (!asked.encrypt && has_secret) {
    throw invalid_swarm(asked.key.empty() ? "compliance.passphrase" : "compliance.key",
                        "nothing would be encrypted without compliance.encrypt: true");
  }
  if (!has_report && (asked.log_access || asked.retention_days > 0)) {
    throw invalid_swarm(asked.log_access ? "compliance.log_access" : "compliance.retention_days",
                        "it is recorded in the audit log, which needs a report folder: add "
                        "--report DIR");
  }
  if (!asked.encrypt) return;
  if (!options.aggregation.reputation.path.empty()) {
    throw invalid_swarm("aggregation.reputation.path",
                        "this file cannot be encrypted; remove it, or compliance.encrypt");
  }
  if (const auto radio = keys_set(options, "radio.*"); !radio.empty()) {
    throw invalid_swarm(radio.front(),
                        "the files of firmware agents cannot be encrypted; remove the section "
                        "radio, or compliance.encrypt");
  }
}

}  // namespace

run_key key_of_run(const compliance_options& options) {
  if (!options.encrypt) return nullptr;
  try {
    return read_run_key(options.key, options.passphrase);
  } catch (const std::invalid_argument& e) {
    throw invalid_swarm(options.key.empty() ? "compliance.passphrase" : "compliance.key", e.what());
  }
}

run_key checked_key_of(const swarm_options& options, bool has_report) {
  check_compliance(options, has_report);
  return key_of_run(options.compliance);
}

compliance_plan plan_compliance(const swarm_options& options, const run_outputs& outputs) {
  const auto& asked = options.compliance;
  compliance_plan plan;
  if (asked.encrypt) {
    const auto& secret = asked.key.empty() ? asked.passphrase : asked.key;
    plan.remarks.push_back("the run's files are encrypted; `starling decrypt " +
                           (outputs.report.empty() ? "FILE" : outputs.report.string()) +
                           (asked.key.empty() ? " --passphrase " : " --key ") + secret.string() +
                           " -o OUT` reads them");
    if (name_in_report(outputs.report, secret)) {
      plan.warnings.push_back(secret.string() +
                              " lies in the report folder: anyone who gets "
                              "that folder can decrypt it");
    }
  }
  if (asked.retention_days > 0) plan_retention(options, outputs, plan);
  return plan;
}

std::string process_user() {
  const auto id = ::geteuid();
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16'384> strings{};
  ::getpwuid_r(id, &entry, strings.data(), strings.size(), &found);
  return (found != nullptr ? found->pw_name : "unknown") + (" (" + std::to_string(id) + ')');
}

}  // namespace starling::deploy
