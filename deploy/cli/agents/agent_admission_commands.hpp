#pragma once

#include <chrono>
#include <filesystem>

#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/jobs/job_client_driver.hpp"

namespace starling::deploy {

/// Adds `invite`, `list` and `ban`.
void add_agent_admission_commands(CLI::App& agent);

/// These two throw std::runtime_error.
std::string request_agent_ticket(const job_server& coordinator, const std::string& role,
                                 std::chrono::seconds valid_for, const std::string& renewed = {});
/// Creates the file with mode 0600, and replaces none.
void write_ticket_file(const std::filesystem::path& path, const std::string& ticket,
                       bool replaces = false);

}  // namespace starling::deploy
