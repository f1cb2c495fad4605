#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "deploy/config/script_source.hpp"
#include "deploy/fleet/fleet_file.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// What `--script` and `--include` name.
struct code_choice {
  std::string script{};
  std::vector<std::string> includes{};  ///< Files and folders in the script's folder.
  std::string module{};
  std::string arguments{};  ///< A list, as in a swarm file.
};

/// A script, what it imports from its folder, and `includes`. Names begin with `prefix`, and go on
/// as they do from the script's folder.
///
/// Errors: one sentence: a file cannot be read, is outside that folder, has the name of a host's
/// own
///         file, or there are too many.
messages::result<std::vector<archived_file>, std::string> read_code(
    const std::filesystem::path& script, const std::vector<std::string>& includes,
    const std::filesystem::path& prefix = {});

/// The same from the folder in which a module's imports begin. An installed one has no files.
messages::result<std::vector<archived_file>, std::string> read_source(
    const script_source& script, const std::vector<std::string>& includes,
    const std::filesystem::path& prefix = {});

/// The files of a command that lie in the swarm file's folder, what they import, and `includes`.
/// Errors: as above.
messages::result<std::vector<archived_file>, std::string> read_command_files(
    const std::filesystem::path& swarm_file, const std::vector<std::string>& command,
    const std::vector<std::string>& includes);

/// The fleet with its `code`: that of `chosen.script`, which the swarm file then names too, or else
/// that of `script.file` if it lies in the swarm file's folder. Errors: as above.
messages::result<fleet, std::string> with_code(fleet f, const code_choice& chosen);

}  // namespace starling::deploy
