#pragma once

#include <functional>
#include <future>
#include <memory>
#include <optional>

#include <caf/typed_event_based_actor.hpp>

#include "actors/network/calls/call_endpoint.hpp"
#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/host/wire/announcement.hpp"

namespace starling::actors {

using endpoint_handle = muster_handle::extend<caf::reacts_to<call_event::local>>;

/// What an endpoint actor runs, and who hears of it.
struct endpoint_setup {
  std::shared_ptr<call_endpoint> core;
  host_activity activity = host_activity::calls;
  /// Gets all effects but frames and news, on a thread of the actor system. Must not block.
  std::function<void(call_effects&)> on_effects;
};

/// Runs a `call_endpoint` in the muster's place, where the couriers report.
class endpoint_actor : public endpoint_handle::base {
 public:
  /// `wires`: null where there is one process. `over`: set when `swarm_done` arrives.
  endpoint_actor(caf::actor_config& config, const actor_owner* owner, endpoint_setup setup,
                 std::shared_ptr<const wiring> wires, news_callback on_news,
                 std::shared_ptr<std::promise<farewell>> over);

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  void on_line(const host_line& line);
  void on_posting(const host_posted& posted);
  void step(call_event::any event);
  void arm();
  [[nodiscard]] courier_handle courier(std::size_t host) const;

  const actor_owner* owner_;
  endpoint_setup setup_;
  std::shared_ptr<const wiring> wires_;
  news_callback on_news_;
  std::shared_ptr<std::promise<farewell>> over_;
  std::optional<messages::time_point> armed_;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::call_event::local)
