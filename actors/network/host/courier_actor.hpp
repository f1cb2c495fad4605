#pragma once

#include <caf/typed_event_based_actor.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/network/host/courier/courier.hpp"
#include "actors/network/host/environment_actor.hpp"

namespace starling::actors {

/// Runs a `courier`. A connection is the other host's courier, or the actor of a channel to it.
class courier_actor : public courier_handle::base, actor_environment<courier_environment> {
 public:
  courier_actor(caf::actor_config& config, std::size_t host, std::shared_ptr<const wiring> wires,
                const host_settings& settings, muster_handle muster, connector_handle connector);

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  void wake_after(messages::duration delay, timer which) override;
  messages::agreement_seed fresh_seed() override;
  void dial(const actors::address& to) override;
  void transmit(connection_id on, messages::host_frame what) override;
  void close(connection_id which, messages::duration after) override;
  std::string channel_binding(connection_id of) override;
  void to_muster(courier_note note) override;
  void deliver(messages::letter what) override;
  /// Monitors a new connection, and forgets those that the core no longer uses.
  connection_id adopt(const caf::strong_actor_ptr& who);

  std::size_t listener_;  ///< The earlier of the two hosts.
  muster_handle muster_;
  connector_handle connector_;
  std::map<connection_id, caf::strong_actor_ptr> connections_;
  std::optional<courier> core_;
};

}  // namespace starling::actors
