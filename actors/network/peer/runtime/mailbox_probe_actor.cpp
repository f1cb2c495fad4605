#include "actors/network/peer/runtime/mailbox_probe_actor.hpp"

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"

namespace starling::actors {

namespace {

class mailbox_probe_actor : public mailbox_probe_handle::base {
 public:
  mailbox_probe_actor(caf::actor_config& config, peer_handle peer)
      : mailbox_probe_handle::base(config), peer_(std::move(peer)) {}

  behavior_type make_behavior() override {
    return {[this](const probe_mailbox& probe) {
      request(peer_, caf::infinite, read_peer_statistics{})
          .then([probe](const peer_statistics&) { probe.reached(); },
                [probe](const caf::error&) { probe.reached(); });
    }};
  }
  void on_exit() override { peer_ = nullptr; }

 private:
  peer_handle peer_;
};

}  // namespace

mailbox_probe_handle spawn_mailbox_probe(actor_owner& owner, peer_handle peer) {
  return spawn_actor<mailbox_probe_actor>(owner, {actor_kind::peer_probe}, std::move(peer));
}

}  // namespace starling::actors
