#pragma once

#include <functional>
#include <map>
#include <memory>

#include <caf/fwd.hpp>

#include "messages/types/time.hpp"

namespace caf::scheduler {
class test_coordinator;
}

namespace starling::actors {

/// An actor system that runs in the caller's thread on a virtual clock, and actions that run
/// between the actors' messages. All actors must have ended before it is destroyed.
class virtual_agenda {
 public:
  virtual_agenda();
  virtual_agenda(const virtual_agenda&) = delete;
  virtual_agenda& operator=(const virtual_agenda&) = delete;
  ~virtual_agenda();

  [[nodiscard]] caf::actor_system& system() { return *system_; }
  [[nodiscard]] messages::time_point now() const;

  /// Actions that are due at the same time run in the order of these calls.
  void after(messages::duration delay, std::function<void()> action);
  /// Delivers all messages, then moves the clock to the next timer or action and runs it. False if
  /// there is none.
  bool advance();
  /// Delivers all messages without moving the clock.
  void deliver_messages();

 private:
  std::unique_ptr<caf::actor_system_config> config_;
  std::unique_ptr<caf::actor_system> system_;
  caf::scheduler::test_coordinator* scheduler_;
  std::multimap<messages::time_point, std::function<void()>> actions_;
};

}  // namespace starling::actors
