#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/calls/call_message.hpp"
#include "deploy/library/own_host_driver.hpp"

namespace starling::deploy {

/// What the hosts have agreed on before a run.
struct agreed_start {
  /// Of the first host that has some; empty where no host has. None: the others are running
  /// already, or none of them takes part in the exchange.
  std::optional<actors::payload> parameters;
  std::vector<std::string> absent;  ///< For `host_flags::absent` of the run.
};

/// Blocks until the hosts have agreed on their initial parameters, and disconnects.
///
/// `own`: this host's, at most `actors::payload_max` bytes; empty where it has none.
/// Throws: invalid_swarm; runtime_error where too few hosts came, the port is taken, or
///         `interrupt` was set.
agreed_start exchange_start(const swarm_options& options, host_flags host, actors::payload own,
                            const std::atomic<bool>& interrupt, const news_listener& on_news = {});

/// As `own_host`, but throws invalid_swarm.
std::shared_ptr<const actors::host_settings> host_settings_for(const host_flags& host,
                                                               actors::plan& run,
                                                               const news_listener& on_news);

}  // namespace starling::deploy
