#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "actors/audit/verification_driver.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

struct expiry_options {
  messages::wall_time now{};
  bool dry_run = false;
  derived_files_check derived{};  ///< A redrawn report.html that it accepts expires too.
};

struct expiry_outcome {
  enum class state : unsigned char {
    no_retention,
    running,
    not_due,
    expired,  ///< Now; in a dry run, it would.
    expired_before,
    failed,  ///< See `problems`. The log is still there, so that it can be tried again.
  };
  state what = state::no_retention;
  messages::wall_time due{};
  std::vector<std::string> deleted{};   ///< Names, as a manifest has them.
  std::vector<std::string> kept{};      ///< What the run has not named, such as the ledger.
  std::vector<std::string> problems{};  ///< A sentence each.
};

/// Deletes the files of a run whose retention has passed, and replaces its log by the leaf hashes.
///
/// Only regular files below `directory` are deleted, only those that the signed log names, and
/// none that differs from its signed hash. No symbolic link below `directory` is followed. A run
/// that has crashed expires by the time of its last signed record.
expiry_outcome expire_directory(const std::filesystem::path& directory,
                                const expiry_options& options);

struct found_runs {
  std::vector<std::filesystem::path> directories{};  ///< In the order of their paths.
  std::vector<std::string> problems{};               ///< Directories that cannot be read.
};
/// The directories with tree heads at or below `root`. Symbolic links are not followed.
found_runs find_run_directories(const std::filesystem::path& root);

}  // namespace starling::actors
