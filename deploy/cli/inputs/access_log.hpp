#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include <CLI/App.hpp>

#include "deploy/library/state/access_log_driver.hpp"

namespace starling::deploy {

/// Adds `--access-log DIR`.
void add_access_log_flag(CLI::App& command, std::optional<std::string>& folder);

/// Logs in the `named` folder. Without one, it logs beside the swarm file if that sets
/// `compliance.log_access`.
///
/// Errors: as `append_access`.
[[nodiscard]] std::string log_access_of_swarm(const std::optional<std::string>& named,
                                              const std::filesystem::path& file,
                                              const swarm_options& options,
                                              std::string_view purpose);
/// The same for a model, beside the folder of the run that has trained it.
[[nodiscard]] std::string log_access_of_model(const std::optional<std::string>& named,
                                              const std::filesystem::path& model,
                                              const command_access& access);

}  // namespace starling::deploy
