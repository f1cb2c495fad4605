#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "deploy/report/figures/report_input.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::deploy {

using run_file_visitor = std::function<void(const std::string& name, std::string_view content)>;

/// Makes each file that `write_run_directory` writes. The same input gives the same bytes.
void for_each_run_file(const report_input& input, const run_file_visitor& visit);

/// Writes run.json, rounds.csv, audit.jsonl, swarm.yaml, topology.json, objective.json,
/// model.safetensors and report.html into `directory`, which is made where it is missing. Each file
/// appears whole or not at all; what is not known (no topology, no model) is left out. Returns the
/// path of report.html.
///
/// Errors: one sentence with the first path that could not be written, and the cause; the others
///         are there.
messages::result<std::filesystem::path, std::string> write_run_directory(
    const std::filesystem::path& directory, const report_input& input);

/// The same, with each file as `encode` returns it. An empty function leaves them as they are.
messages::result<std::filesystem::path, std::string> write_encoded_run_directory(
    const std::filesystem::path& directory, const report_input& input,
    const std::function<std::string(const std::string& name, std::string_view content)>& encode);

/// Reads a run directory back. run.json must be there; other files may be missing, not malformed.
messages::result<report_input, std::string> read_run_directory(
    const std::filesystem::path& directory);

/// The runs to draw beside another one, in their order: at most `compared_max` with that one.
///
/// Errors: one sentence that names the directory that holds no run, or an altered one.
messages::result<std::vector<report_input>, std::string> read_compared(
    const std::vector<std::filesystem::path>& directories);

/// Draws report.html anew from the other files, unless they have been altered. Returns its path.
messages::result<std::filesystem::path, std::string> redraw_report(
    const std::filesystem::path& directory);

using optimizers::read_whole;

/// What every output of the program is written with: see `pending_file`. Returns `path`.
messages::result<std::filesystem::path, std::string> write_whole(const std::filesystem::path& path,
                                                                 std::string_view content);

}  // namespace starling::deploy
