#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/calls/call_endpoint.hpp"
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

/// What a host brings to `compare_start`: one of the two.
struct start_offer {
  actors::payload parameters{};
  std::string data_digest{};  ///< See `host_settings::data_digest`.
};

/// The exchange of `exchange_start` for a run that decides by itself whether enough hosts are
/// there. So it is no error if hosts do not come, or if `interrupt` is set.
///
/// `place`: a `plan_without_data`.
/// Throws: invalid_swarm; runtime_error where the port is taken, or parameters do not arrive.
actors::call_ending compare_start(actors::plan place, host_flags host, start_offer offer,
                                  const std::atomic<bool>& interrupt, const news_listener& on_news,
                                  const std::function<void(const actors::plan&)>& on_waiting);

/// As `own_host`, but throws invalid_swarm.
std::shared_ptr<const actors::host_settings> host_settings_for(const host_flags& host,
                                                               actors::plan& run,
                                                               const news_listener& on_news);

}  // namespace starling::deploy
