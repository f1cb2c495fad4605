#pragma once

#include <functional>
#include <map>

#include "actors/core/spawn/runtime_driver.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// An actor system that runs in the caller's thread on a virtual clock, and actions that run
/// between the actors' messages.
class virtual_agenda {
 public:
  virtual_agenda();
  virtual_agenda(const virtual_agenda&) = delete;
  virtual_agenda& operator=(const virtual_agenda&) = delete;
  ~virtual_agenda();

  [[nodiscard]] actor_owner& owner() const { return runtime_.owner(); }
  [[nodiscard]] messages::time_point now() const;

  /// Actions that are due at the same time run in the order of these calls.
  void after(messages::duration delay, std::function<void()> action);
  /// Delivers all messages, then moves the clock to the next timer or action and runs it. False if
  /// there is none. Throws: the failure of an actor.
  bool advance();
  /// Delivers all messages without moving the clock.
  void deliver_messages();

 private:
  actor_runtime runtime_;
  caf::scheduler::test_coordinator* scheduler_;
  std::multimap<messages::time_point, std::function<void()>> actions_;
};

}  // namespace starling::actors
