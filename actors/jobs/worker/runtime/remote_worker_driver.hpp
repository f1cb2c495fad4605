#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/worker/runtime/worker_process_driver.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"

namespace starling::actors {

struct remote_worker_options {
  worker_process_options process{};
  std::vector<std::string> urls{};  ///< Of one queue; the next is dialed when one is gone.
  std::string token{};
  std::string authority{};  ///< https: a PEM file; empty: the system's.
  /// Replaces the token and `identity`. Its inviter is the server to work for.
  std::optional<peer_ticket> ticket{};
  std::shared_ptr<const messages::identity> identity{};  ///< Null: a new key.
  std::optional<messages::peer_id> signer{};  ///< The server to work for. None: the first seen.
  std::chrono::seconds idle_max{};            ///< It ends after this long without work; 0: never.
  std::optional<messages::peer_invitation> invitation{};  ///< For `identity`; replaces the token.
  std::function<void(bool connected)> on_connection{};    ///< On any thread.
};

/// Works for a server until `stop` is set or it has been idle. It waits for a server that is away.
///
/// Throws: std::runtime_error if the server rejects it, is another than it was, or is too old.
void run_remote_worker(const remote_worker_options& options, const std::atomic<bool>& stop);

}  // namespace starling::actors
