#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include "deploy/config/script_source.hpp"

namespace starling::deploy {

/// The first part of each module that a line of Python imports, other than relatively. Any text is
/// accepted; a string that looks like an import counts as one.
std::set<std::string> imported_names(std::string_view source);

inline constexpr std::size_t script_files_max = 2000;

/// A script, and the modules and packages in its folder that it imports, directly or not. The paths
/// begin in that folder. It stops once there are more than `script_files_max`.
std::set<std::filesystem::path> code_of_script(const std::filesystem::path& script);
/// With all of a module's package. The paths begin in `script.folder`.
std::set<std::filesystem::path> code_of_source(const script_source& script);
/// The same for a file of Python; of any other file, only its name.
std::set<std::filesystem::path> code_of_program(const std::filesystem::path& file);

/// A hash of the contents of `code_of_script`, whatever the script and its folder are called.
std::string digest_of_script(const std::filesystem::path& script);
std::string digest_of_source(const script_source& script);

}  // namespace starling::deploy
