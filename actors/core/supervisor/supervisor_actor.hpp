#pragma once

#include <functional>
#include <memory>
#include <tuple>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/supervisor/restart_policy.hpp"

namespace starling::actors {

/// Spawns every member of a swarm, watches them, and restarts those that crash.
class supervisor_actor : public supervisor_handle::base {
 public:
  /// Called with the cause, before a member is restarted.
  using crash_callback = std::function<void(messages::node_id, const std::string&)>;

  /// `on_spawned` is called once, when all members exist and none has begun; may be empty.
  supervisor_actor(caf::actor_config& config, std::shared_ptr<const wiring> wires,
                   std::function<void()> on_spawned, crash_callback on_crash = {});

  behavior_type make_behavior() override;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) { return std::tie(self.policy_); }

 private:
  void spawn_all(std::size_t incarnation);
  void start(bool late);
  void replace_root();
  /// Starts and ends the aggregators that have moved to the root, or back.
  void place_aggregators();
  member_handle spawn_member(messages::node_id id, std::size_t incarnation);
  void crashed(const caf::down_msg& what);

  std::shared_ptr<const wiring> wires_;
  restart_policy policy_;
  std::function<void()> on_spawned_;
  crash_callback on_crash_;
};

}  // namespace starling::actors
