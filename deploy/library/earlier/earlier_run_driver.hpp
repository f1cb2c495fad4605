#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>

// Keeps what a new output would replace. All functions throw filesystem_error, and remove nothing
// before it has been kept.

namespace starling::deploy {

/// The files that a run writes into its directory, besides its log and further models.
const std::set<std::string>& run_file_names();

/// Keeps the run in `folder` as FOLDER.1, FOLDER.2 and so on, where it still verifies, and removes
/// its results from `folder`. Where no folder can be made beside it, the copy is FOLDER/earlier.N.
/// Returns the copy.
std::filesystem::path move_run_aside(const std::filesystem::path& folder);

/// The name of the file that `evaluation.keep_every` writes for a round.
std::string round_model_name(std::uint64_t round);
/// The names of such files in a folder.
std::set<std::string> round_models_in(const std::filesystem::path& folder);

/// Moves these files and directories of `folder` to such a place, with its manifest. Returns the
/// place; empty if none of them exists.
std::filesystem::path move_aside(const std::filesystem::path& folder,
                                 const std::set<std::string>& names);

/// Copies `file` to FILE.1, FILE.2 and so on. Returns the copy; empty if there is no such regular
/// file, or it is empty or has the content `replacement`.
std::filesystem::path keep_earlier_file(const std::filesystem::path& file,
                                        std::string_view replacement);

/// Whether the manifest beside `file` lists it with its present content.
bool is_unchanged_output(const std::filesystem::path& file);

}  // namespace starling::deploy
