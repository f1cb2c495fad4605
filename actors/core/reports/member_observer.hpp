#pragma once

#include <exception>

#include "actors/core/reports/effects.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Sees every step of every member of a run. Only for virtual time, where one thread calls it.
class member_observer {
 public:
  virtual ~member_observer() = default;

  /// Before `message.to` handles the message. An exception from here crashes that member.
  virtual void on_receive(const messages::letter& message) = 0;
  /// After a step of `member`, before its effects are carried out.
  virtual void on_step(messages::node_id member, const effects& done,
                       messages::duration since_start) = 0;
  /// A step of `member` has thrown `problem`, and the member has lost its state.
  virtual void on_crash(messages::node_id member, const std::exception& problem) = 0;
};

}  // namespace starling::actors
