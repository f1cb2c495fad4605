#pragma once

#include <string>
#include <vector>

#include "deploy/cli/flags/flags.hpp"

namespace starling::deploy {

/// The flags that stand for keys of the section `script`, and for the data of a rehearsal.
struct script_flags {
  std::string file;
  std::vector<std::string> config;
  std::string ranks;
  std::string rehearsal;  ///< NAME=FOLDER.
};
void add_script_flags(CLI::App& command, script_flags& into);
/// For the commands that send a script to other machines.
void add_include_flag(CLI::App& command, std::vector<std::string>& into);
void add_rehearsal_flag(CLI::App& command, script_flags& into);

/// `overrides` with the keys that these flags set for this swarm file.
messages::result<std::vector<override_value>, config_error> with_script_flags(
    const script_flags& flags, const std::string& swarm_file,
    std::vector<override_value> overrides);

}  // namespace starling::deploy
