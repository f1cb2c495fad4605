#pragma once

#include <future>
#include <memory>
#include <optional>

#include <caf/typed_event_based_actor.hpp>

#include "actors/network/host/environment_actor.hpp"
#include "actors/network/host/host_session.hpp"

namespace starling::actors {

/// Runs a `host_session`.
class muster_actor : public muster_handle::base, actor_environment<session_environment> {
 public:
  /// `over` is fulfilled when this host may go: empty, or why nothing began, or went on.
  muster_actor(caf::actor_config& config, muster_options options,
               std::shared_ptr<const wiring> wires, supervisor_handle supervisor,
               std::shared_ptr<std::promise<farewell>> over, host_settings settings);

  behavior_type make_behavior() override;
  void on_exit() override {
    core_.reset();
    wires_.reset();
  }

 private:
  void wake_at(messages::time_point when) override;
  void to_monitor(host_event event) override;
  void interrupt() override;
  void wake_members(bool late, bool new_term) override;
  void depart(farewell how) override { over_->set_value(std::move(how)); }

  muster_options options_;
  host_settings settings_;
  supervisor_handle supervisor_;
  std::shared_ptr<std::promise<farewell>> over_;
  std::optional<host_session> core_;
};

}  // namespace starling::actors
