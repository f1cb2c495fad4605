#pragma once

#include <filesystem>
#include <string>

#include "deploy/cli/flags/command_registry.hpp"
#include "messages/types/result.hpp"
#include "optimizers/data_options.hpp"

namespace starling::deploy {

/// Returns the JSON file if `model` is, or is a directory with, the results of a federated program.
/// Empty for any other model.
std::filesystem::path results_file_of(const std::filesystem::path& model);

/// Returns the predictions for a table, or their validation, and prints the warnings.
messages::result<std::string, std::string> predict_from_results(
    const std::filesystem::path& results, const starling::dataset::csv& table,
    const results_request& wanted);

}  // namespace starling::deploy
