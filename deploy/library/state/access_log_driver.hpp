#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "actors/core/plan/swarm_options.hpp"

// `compliance.log_access` for commands and library calls that read data outside a run. The log of a
// finished run is signed, so they append to a log of their own.

namespace starling::deploy {

/// What a command or a call is about to do, in the fields of an `access` record.
struct command_access {
  std::string source;
  std::string_view use;
  std::string_view purpose;
};

/// Appends to the audit log in `folder`, unless that was altered, and signs it again. Waits for
/// others that do the same.
///
/// Errors: one sentence; else empty.
[[nodiscard]] std::string append_access(const std::filesystem::path& folder,
                                        const command_access& access,
                                        const compliance_options& compliance);

/// The absolute path of the log beside the folder of the run that has trained this model. Empty
/// unless that run has `compliance.log_access`.
[[nodiscard]] std::filesystem::path access_log_of_model(const std::filesystem::path& model);

/// Logs a library's prediction for `file`, or for examples in memory if that is empty. An empty
/// `folder` logs nothing. Throws: std::runtime_error if it cannot.
void log_prediction(const std::filesystem::path& folder, const std::string& file);

}  // namespace starling::deploy
