#pragma once

#include "actors/knowledge/agent/agent_types.hpp"
#include "actors/knowledge/gun/relay_driver.hpp"
#include "deploy/cli/flags/service_flags.hpp"

namespace starling::deploy {

inline constexpr const char* coordinator_address_default = "127.0.0.1:8080";

/// What `starling coordinator` and `starling agent` share.
struct agent_flags {
  std::string config;
  knowledge::agent_options options;
  knowledge::gun_options gun;
  bool verbose = false;
};

void add_agent_flags(CLI::App& command, agent_flags& into);

/// Gives each flag that is not on the command line the value of STARLING_COMMAND_FLAG, or else of
/// its key in the `--config` file. Then sets `flags.options.log`.
///
/// Throws: CLI::ValidationError.
void complete_agent_flags(CLI::App& command, agent_flags& flags);

/// Null without `--gun`.
std::unique_ptr<knowledge::gun_relay> start_gun_relay(knowledge::agent& local,
                                                      const agent_flags& flags);

/// Runs a command until it returns. A rejected option becomes a CLI::ValidationError.
void run_agent_command(const std::function<void()>& run);

}  // namespace starling::deploy
