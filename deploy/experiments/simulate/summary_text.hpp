#pragma once

#include <string>

#include "actors/simulator/seed_report.hpp"

namespace starling::deploy {

/// What the seed drew, its violations, and the command that runs it again.
[[nodiscard]] std::string seed_text(const actors::seed_report& report);

/// What was drawn and checked, and how often. The last line counts the seeds and the failures.
[[nodiscard]] std::string summary_text(const actors::simulation_summary& summary);

/// One line: the summary with its failures. `trace` is left out where it is empty.
[[nodiscard]] std::string summary_json(const actors::simulation_summary& summary,
                                       std::uint64_t first_seed, const std::string& trace);

}  // namespace starling::deploy
