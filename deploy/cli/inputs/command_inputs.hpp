#pragma once

#include <string>
#include <vector>

#include "deploy/cli/inputs/input_files.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// Returns the files that a `run`, `sweep` or `evaluate` command line reads, each once.
/// Directories are replaced by the files below them. `STARLING_*` variables are not applied.
///
/// Errors: this program rejects the command line or its swarm file; a directory cannot be listed.
messages::result<local_inputs, std::string> command_inputs(const std::vector<std::string>& words);

}  // namespace starling::deploy
