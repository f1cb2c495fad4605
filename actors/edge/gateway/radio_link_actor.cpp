#include "actors/edge/gateway/radio_link_actor.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/edge/gateway/gateway_driver.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::board_order)

namespace starling::actors {

namespace {

using radio_link_handle = caf::typed_actor<caf::reacts_to<board_order>, caf::reacts_to<wake_up>>;

class radio_link_actor : public radio_link_handle::base {
 public:
  radio_link_actor(caf::actor_config& config, std::shared_ptr<const plan> run,
                   std::shared_ptr<gateway> boards, std::size_t channel)
      : radio_link_handle::base(config),
        plan_(std::move(run)),
        gateway_(std::move(boards)),
        channel_(channel) {}

  behavior_type make_behavior() override {
    return {
        [this](const board_order& order) { serve(&order); },
        [this](wake_up) { serve(nullptr); },
    };
  }
  /// A timer that is still armed keeps this object, and the lines would stay open.
  void on_exit() override {
    plan_.reset();
    gateway_.reset();
  }

 private:
  void serve(const board_order* order) {
    if (order == nullptr && armed_ && clock().now() >= *armed_) armed_.reset();
    const auto next = gateway_->serve(channel_, order, step_time(*plan_, clock()) - plan_->start);
    if (!next) return;
    const auto due = plan_->start + *next + time_paused(*plan_);
    if (armed_ && *armed_ <= due) return;
    armed_ = due;
    wake_after<radio_link_handle>(*this, *plan_,
                                  std::max(due - clock().now(), messages::duration()));
  }

  std::shared_ptr<const plan> plan_;
  std::shared_ptr<gateway> gateway_;
  std::size_t channel_;
  std::optional<messages::time_point> armed_;  ///< On the clock, which goes on in a pause.
};

}  // namespace

void spawn_radio_links(const wiring& wires) {
  const auto boards = gateway_of(*wires.shared);
  std::vector<radio_link_handle> links;
  for (std::size_t channel = 0; channel < boards->channels().size(); ++channel) {
    links.emplace_back(spawn_actor<radio_link_actor>(*wires.owner, {actor_kind::radio_link},
                                                     wires.shared, boards, channel));
    caf::anon_send(links.back(), wake_up{});
  }
  boards->connect(
      {.send = [links](std::size_t channel,
                       board_order order) { caf::anon_send(links[channel], std::move(order)); },
       .wake =
           [members = wires.members](messages::node_id node) {
             if (const auto handle = members->find(node)) caf::anon_send(handle, wake_up{});
           },
       .stop_run = [monitor = wires.monitor] { caf::anon_send(monitor, interrupt_run{}); }});
}

}  // namespace starling::actors
