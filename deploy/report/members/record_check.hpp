#pragma once

#include <filesystem>

#include "actors/audit/run_verification.hpp"

namespace starling::deploy {

/// Checks the result record of an intact directory: its signatures, its model, and that the
/// witnesses' directories have the same result. A missing signature is only noted.
void check_result_record(const std::filesystem::path& directory, const run_trust& trust,
                         run_verification& found);

}  // namespace starling::deploy
