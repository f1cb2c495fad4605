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
  std::string module{};
  std::string arguments{};  ///< A list, as in a swarm file.
};
/// `-m` and `--arguments`.
void add_launch_flags(CLI::App& command, std::string& module, std::string& arguments);
/// The command line without the program's name. For a command that has `--arguments`, the words
/// after `--` have become its value.
messages::result<std::vector<std::string>, std::string> with_script_arguments(
    const CLI::App& program, std::vector<std::string> words);
void add_script_flags(CLI::App& command, script_flags& into);
/// For the commands that send a script to other machines.
void add_include_flag(CLI::App& command, std::vector<std::string>& into);
void add_rehearsal_flag(CLI::App& command, script_flags& into);

/// `overrides` with the keys that these flags set for this swarm file.
messages::result<std::vector<override_value>, config_error> with_script_flags(
    const script_flags& flags, const std::string& swarm_file,
    std::vector<override_value> overrides);

}  // namespace starling::deploy
