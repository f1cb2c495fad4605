#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "actors/audit/retention/retention_record.hpp"
#include "actors/audit/run_verification.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling {

/// Reads the key of an encrypted run, for `run_trust::key`, from a key file or from a file with a
/// passphrase. Null where neither is named.
///
/// Throws: invalid_argument where both are named, or the file cannot be used.
run_key read_run_key(const std::filesystem::path& key_file,
                     const std::filesystem::path& passphrase_file = {});

}  // namespace starling

namespace starling::deploy {

/// Null unless the run encrypts. Throws: invalid_swarm, where the key cannot be read.
run_key key_of_run(const compliance_options& options);
/// The same; it also throws where a setting of `compliance` could not take effect.
run_key checked_key_of(const swarm_options& options, bool has_report);

/// Where a run writes, besides its checkpoints. Empty: nowhere.
struct run_outputs {
  std::filesystem::path report{};
  std::filesystem::path evidence{};
  std::filesystem::path outgoing{};
  std::filesystem::path json{};
};

struct compliance_plan {
  std::optional<actors::retention_policy> retention{};  ///< Without the report's own files.
  std::vector<std::string> remarks{};
  std::vector<std::string> warnings{};  ///< What the settings do not cover.
};
compliance_plan plan_compliance(const swarm_options& options, const run_outputs& outputs);

/// "NAME (UID)" of the account that this process runs under.
std::string process_user();

}  // namespace starling::deploy
