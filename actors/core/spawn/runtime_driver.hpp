#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include <caf/fwd.hpp>

#include "actors/core/spawn/owner_driver.hpp"

namespace starling::actors {

struct runtime_options {
  std::size_t threads = 1;  ///< 0: virtual time.
  /// So that an actor whose mailbox keeps filling lets others run. 0: no limit.
  std::size_t messages_per_turn = 0;
  /// Loads CAF's remoting, and so more threads. Empty: the system is local.
  std::function<void(caf::actor_system_config&)> add_remoting{};
};

/// An actor system with the owner of its actors, which end before it does.
class actor_runtime {
 public:
  /// Throws: std::runtime_error if its threads cannot start.
  actor_runtime(const runtime_options& scheduler, owner_options owner);
  ~actor_runtime();

  [[nodiscard]] caf::actor_system& system() const { return *system_; }
  [[nodiscard]] actor_owner& owner() const { return *owner_; }
  void end_actors() const { owner_.end_actors(); }

 private:
  std::unique_ptr<caf::actor_system_config> config_;
  std::unique_ptr<caf::actor_system> system_;
  scoped_owner owner_;
};

/// Runs `body`, which must not throw, on a thread that an application's `system` waits for.
/// Throws: std::system_error if no thread can start.
void start_thread_in(caf::actor_system& system, std::function<void()> body);

}  // namespace starling::actors
