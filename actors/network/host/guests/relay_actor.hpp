#pragma once

#include <cstddef>
#include <memory>

#include <caf/typed_event_based_actor.hpp>

#include "actors/network/host/settings/host_handles_actor.hpp"

namespace starling::actors {

/// Stands for the courier of a guest that is reached by way of a member, as if it were that one:
/// what it is sent goes there in errands, what comes is sent on. It ends with whom it works for,
/// and when nothing has come for `hosts.silence_max`.
class relay_actor : public relay_handle::base {
 public:
  /// `host`: the other guest. `by`: the member.
  relay_actor(caf::actor_config& config, courier_handle courier, std::size_t host, std::size_t by,
              std::shared_ptr<const wiring> wires);

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  void say(messages::host_frame what);
  void hear(messages::host_frame what);

  courier_handle courier_;
  std::size_t host_;
  std::size_t by_;
  std::shared_ptr<const wiring> wires_;
  messages::time_point heard_at_;
  bool has_greeted_ = false;  ///< The courier here.
  bool was_greeted_ = false;  ///< By the other.
};

}  // namespace starling::actors
