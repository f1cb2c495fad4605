#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "actors/audit/expiry_driver.hpp"
#include "actors/audit/run_verification.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "messages/types/result.hpp"

namespace starling {

/// Checks a run directory offline, as `starling verify` does.
///
/// Throws: invalid_argument where the directory cannot be read, `trust` is malformed, or its key is
///         not that of the run.
run_verification verify_run(const std::filesystem::path& directory, const run_trust& trust = {});

/// Deletes the files of a run whose retention has passed by `now`, as `starling expire` does.
actors::expiry_outcome expire_run(const std::filesystem::path& directory, messages::wall_time now,
                                  bool dry_run = false);

}  // namespace starling

namespace starling::deploy {

/// What a redrawn report shows of other runs, so that a verifier can draw it too.
inline constexpr const char* compared_runs_file = "compared.json";

/// Why no report may be drawn from this directory: a sentence with the file. Empty where its
/// inputs are intact, or it has no manifest.
std::string why_inputs_are_altered(const std::filesystem::path& directory);

/// Replaces report.html such that the directory still verifies. Returns its path.
messages::result<std::filesystem::path, std::string> write_report_page(
    const std::filesystem::path& directory, const report_input& input,
    std::span<const report_input> others = {});

/// The runs in the text of `compared_runs_file`. Errors: one sentence.
messages::result<std::vector<report_input>, std::string> parse_compared_runs(std::string_view text);

/// For people, and for programs.
std::string to_text(const run_verification& found);
std::string to_json(const run_verification& found);

}  // namespace starling::deploy
