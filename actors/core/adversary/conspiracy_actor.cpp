#include "actors/core/adversary/conspiracy_actor.hpp"

#include <algorithm>
#include <exception>

#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/spawn/owned_actor.hpp"

namespace starling::actors {

conspiracy_actor::conspiracy_actor(caf::actor_config& config, std::shared_ptr<const plan> shared,
                                   std::shared_ptr<const directory> members, monitor_handle monitor)
    : conspiracy_handle::base(config),
      plan_(std::move(shared)),
      core_(plan_),
      members_(std::move(members)),
      monitor_(std::move(monitor)) {}

conspiracy_actor::behavior_type conspiracy_actor::make_behavior() {
  return {
      [this](const whisper& w) { step([&](auto now, auto& out) { core_.hear(w, now, out); }); },
      [this](member_lost m) { step([&](auto now, auto& out) { core_.lose(m.member, now, out); }); },
      [this](wake_up) {
        armed_.reset();
        step([&](auto now, auto& out) { core_.wake(now, out); });
      },
  };
}

template <class Step>
void conspiracy_actor::step(Step&& run) {
  const auto now = step_time(*plan_, clock());
  std::vector<conspiracy::instruction> todo;
  run(now, todo);
  for (auto& t : todo) {
    if (const auto liar = members_->find(t.to)) send(liar, std::move(t.what));
  }
  const auto next = core_.next_deadline();
  if (!next || armed_) return;  // a timer that fires early arms the next
  armed_ = next;
  wake_after<conspiracy_handle>(*this, *plan_, std::max(*next - now, messages::duration{}));
}

/// It is never restarted: the nodes that depend on it count as failed.
void conspiracy_actor::on_exception(const std::exception_ptr& problem) {
  const auto why = failure_text(problem);
  const auto nodes = static_cast<std::uint32_t>(plan_->options.nodes);
  for (std::uint32_t i = 0; i < nodes; ++i) {
    if (plan_->lies({i})) send(monitor_, member_gone{{i}, why});
  }
}

}  // namespace starling::actors
