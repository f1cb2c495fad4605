#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include <CLI/App.hpp>

#include "actors/core/plan/swarm_options.hpp"

// `compliance.log_access` for the commands that read data outside a run. The log of a finished run
// is signed, so they append to a log of their own.

namespace starling::deploy {

/// What a command is about to do, in the fields of an `access` record.
struct command_access {
  std::string source;
  std::string_view use;
  std::string_view purpose;
};

/// Adds `--access-log DIR`.
void add_access_log_flag(CLI::App& command, std::optional<std::string>& folder);

/// Appends to the audit log in `folder`, unless that was altered, and signs it again. Waits for
/// others that do the same.
///
/// Errors: one sentence; else empty.
[[nodiscard]] std::string append_access(const std::filesystem::path& folder,
                                        const command_access& access,
                                        const compliance_options& compliance);

/// Logs in the `named` folder. Without one, it logs beside the swarm file if that sets
/// `compliance.log_access`, and only warns if it cannot.
///
/// Errors: as `append_access`, for the named folder.
[[nodiscard]] std::string log_access_of_swarm(const std::optional<std::string>& named,
                                              const std::filesystem::path& file,
                                              const swarm_options& options,
                                              std::string_view purpose);
/// The same for a model, beside the folder of the run that has trained it.
[[nodiscard]] std::string log_access_of_model(const std::optional<std::string>& named,
                                              const std::filesystem::path& model,
                                              const command_access& access);

}  // namespace starling::deploy
