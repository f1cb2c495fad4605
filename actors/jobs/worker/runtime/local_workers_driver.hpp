#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "actors/core/spawn/owner_driver.hpp"
#include "actors/jobs/worker/runtime/worker_process_driver.hpp"

namespace starling::actors {

/// Workers in the server's own actor system, each with a new key and a thread for its sandbox.
class local_workers {
 public:
  /// `server` is the dispatcher's peer. The workers' links to it take session ids from 2^63 up.
  /// Each worker's number is appended to its name.
  ///
  /// Throws: std::invalid_argument if the name and the capabilities are too long.
  local_workers(caf::actor_system& system, const peer_link_handle& server, std::size_t count,
                const worker_process_options& options);
  local_workers(const local_workers&) = delete;
  local_workers& operator=(const local_workers&) = delete;
  /// Waits until they have handed back their shards and results. Destroy it before the server.
  ~local_workers();

 private:
  class linked_worker;
  scoped_owner owner_;
  std::vector<std::shared_ptr<linked_worker>> workers_;
};

}  // namespace starling::actors
