#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/network/calls/runtime/handler_actor.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling {

struct network_options {
  swarm_options swarm;                       ///< Its nodes and hosts.
  std::optional<deploy::host_flags> host{};  ///< None: all nodes live in this process.
  std::size_t threads = 0;                   ///< Handlers that run at once; 0: the usable cores.
  /// Called on any thread, and must not block. Warnings come from the constructor.
  std::function<void(const run_news&)> on_news{};
};

/// The answer to one request.
struct network_reply {
  std::uint64_t id = 0;
  std::uint32_t node = 0;
  actors::payload content{};
  std::optional<std::string> error{};
};

/// Nodes that answer requests, in one process or on several hosts. The coordinator, which is the
/// only process or the first host, sends them. See docs/protocols/calls.md.
///
/// Any thread may call any function, but a handler must not close or destroy its network.
class network {
 public:
  using timeout = std::chrono::nanoseconds;

  /// Does not wait for other hosts. Throws: invalid_swarm; runtime_error where a port is taken.
  network(const network_options& options, actors::call_handler handler);
  ~network();

  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] std::vector<std::uint32_t> local_nodes() const;
  [[nodiscard]] bool is_coordinator() const;
  /// The nodes that are reachable now; on other hosts than the coordinator, their own.
  [[nodiscard]] std::vector<std::uint32_t> nodes() const;

  /// Whether all hosts have joined, or a quorum after `hosts.start_within`.
  /// Throws: runtime_error where too few have.
  bool wait_until_started(timeout limit);
  /// Returns the request's id. A node handles one request at a time, in order, and at most once.
  /// Throws: invalid_argument for an unknown node or more than `actors::payload_max` bytes;
  ///         runtime_error on another host than the coordinator, and after `stop`.
  std::uint64_t send(std::uint32_t node, actors::payload request);
  /// All replies that have arrived, as soon as there is one or the network has ended. Each request
  /// gets exactly one.
  std::vector<network_reply> receive(timeout limit);
  /// Whether the network has ended: by `stop`, or because the coordinator has closed it.
  /// Throws: runtime_error where the coordinator has failed or is lost.
  bool wait_until_ended(timeout limit);

  /// Begins to close: open requests fail, no handler starts, and the other hosts are informed. A
  /// `reason` tells them that the coordinator has failed.
  void stop(const std::string& reason = {});
  /// Whether the network has ended and no handler runs, so that `close` will not block.
  bool wait_until_idle(timeout limit);
  /// Stops, waits for the handlers that are running, and disconnects.
  void close();

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace starling
