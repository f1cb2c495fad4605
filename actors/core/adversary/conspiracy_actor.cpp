#include "actors/core/adversary/conspiracy_actor.hpp"

#include <algorithm>
#include <exception>

#include "actors/core/plan/run_clock_actor.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

conspiracy_actor::conspiracy_actor(caf::actor_config& config, std::shared_ptr<const plan> shared,
                                   std::shared_ptr<const directory> members, monitor_handle monitor)
    : conspiracy_handle::base(config),
      plan_(std::move(shared)),
      core_(plan_),
      members_(std::move(members)),
      monitor_(std::move(monitor)) {
  set_exception_handler([this](std::exception_ptr& problem) -> caf::error {
    try {
      std::rethrow_exception(problem);
    } catch (const std::exception& e) {
      fail(optimizers::failure_text(e));
    } catch (...) {
      fail("an exception of unknown type");
    }
    return caf::make_error(caf::sec::runtime_error);
  });
}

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

void conspiracy_actor::fail(const std::string& why) {
  const auto nodes = static_cast<std::uint32_t>(plan_->options.nodes);
  for (std::uint32_t i = 0; i < nodes; ++i) {
    if (plan_->lies({i})) send(monitor_, member_gone{{i}, why});
  }
}

caf::resumable::resume_result conspiracy_actor::resume(caf::execution_unit* worker,
                                                       std::size_t messages_max) {
  return resume_on_workers(*this, *plan_, worker, messages_max);
}

}  // namespace starling::actors
