#include "actors/network/peer/host/host_events_actor.hpp"

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"

namespace starling::actors {

namespace {

class event_receiver : public peer_application_handle::base {
 public:
  event_receiver(caf::actor_config& config, std::function<void(peer_event)> receive)
      : peer_application_handle::base(config), receive_(std::move(receive)) {}

  behavior_type make_behavior() override {
    return {[this](from_peer& message) { receive_(std::move(message.event)); }};
  }
  void on_exit() override { receive_ = nullptr; }

 private:
  std::function<void(peer_event)> receive_;
};

}  // namespace

peer_application_handle spawn_event_receiver(actor_owner& owner,
                                             std::function<void(peer_event)> receive) {
  return spawn_actor<event_receiver>(owner, {actor_kind::peer_events}, std::move(receive));
}

}  // namespace starling::actors
