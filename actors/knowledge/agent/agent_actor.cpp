#include "actors/knowledge/agent/agent_actor.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"

namespace starling::knowledge {

struct agent_timer {
  messages::time_point due;
};

}  // namespace starling::knowledge

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::knowledge::agent_timer)

namespace starling::knowledge {

namespace {

using whole_agent_handle =
    agent_handle::extend<caf::reacts_to<actors::from_peer>, caf::reacts_to<agent_timer>>;

class agent_actor : public whole_agent_handle::base {
 public:
  agent_actor(caf::actor_config& config, actors::peer_handle peer, std::shared_ptr<agent_core> core,
              agent_outputs outputs)
      : whole_agent_handle::base(config),
        peer_(std::move(peer)),
        core_(std::move(core)),
        outputs_(std::move(outputs)) {}

  behavior_type make_behavior() override {
    flush();
    return {
        [this](const agent_call& call) {
          call.run(*core_, agent_clock_now());
          flush();
          call.done();
        },
        [this](const actors::from_peer& message) {
          core_->handle(message.event, agent_clock_now());
          flush();
        },
        [this](const agent_timer& timer) {
          if (timer.due != armed_) return;  // an earlier deadline has replaced it
          armed_ = messages::time_point::max();
          flush();
        },
    };
  }

  void on_exit() override {
    peer_ = nullptr;
    core_.reset();
    outputs_ = {};
  }

 private:
  void flush() {
    const auto now = agent_clock_now();
    auto effects = core_->flush(now);
    for (auto& command : effects.commands) send(peer_, actors::to_peer{std::move(command)});
    if (!effects.changed_fields.empty()) outputs_.on_fields(effects.changed_fields);
    for (const auto& line : effects.lines) outputs_.on_line(line);
    // A field's deadline is derived from two clocks, so it moves a little between calls.
    const auto due = core_->next_deadline(now);
    if (due + std::chrono::milliseconds(1) >= armed_) return;
    armed_ = due;
    delayed_send(whole_agent_handle(this), std::max(due, now.steady) - now.steady,
                 agent_timer{due});
  }

  actors::peer_handle peer_;
  std::shared_ptr<agent_core> core_;
  agent_outputs outputs_;
  messages::time_point armed_ = messages::time_point::max();
};

}  // namespace

agent_handle spawn_agent(actors::actor_owner& owner, const actors::peer_handle& peer,
                         std::shared_ptr<agent_core> core, agent_outputs outputs) {
  const whole_agent_handle spawned = actors::spawn_actor<agent_actor>(
      owner, {actors::actor_kind::agent}, peer, std::move(core), std::move(outputs));
  caf::anon_send(peer, actors::set_application{spawned});
  return spawned;
}

actors::peer_time agent_clock_now() {
  return {std::chrono::steady_clock::now(),
          std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now())};
}

}  // namespace starling::knowledge
