#pragma once

#include <filesystem>

#include "messages/types/result.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"

namespace starling::optimizers {

/// Beside a result of a federation whose sites have unit factors: `{"SITE": {"COLUMN": FACTOR}}`.
inline constexpr const char* site_factors_file_name = "site_factors.json";

/// Empty where the folder has no such file. Errors: one sentence.
messages::result<std::map<std::string, column_factors>, std::string> read_site_factors(
    const std::filesystem::path& folder);

/// For a table that is read without the name of its site.
std::string unnamed_site_warning(const unit_factors& units);

}  // namespace starling::optimizers
