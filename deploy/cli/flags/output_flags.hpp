#pragma once

#include <filesystem>

#include <CLI/App.hpp>

namespace starling::deploy {

/// Checks the output files of the command that `program` has parsed, before it runs. A swarm file
/// among them is kept under another name.
///
/// Throws: CLI::ValidationError if one of them is also an input.
void protect_named_files(const CLI::App& program);

/// Tells where earlier files were kept, on stderr; nothing if `kept` is empty.
void tell_kept(const std::filesystem::path& earlier, const std::filesystem::path& kept);

}  // namespace starling::deploy
