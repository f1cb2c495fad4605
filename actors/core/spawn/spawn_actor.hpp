#pragma once

#include <exception>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/logger.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/owner_driver.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

/// An actor as `spawn_actor` makes it. If `Actor` has `on_exception(const std::exception_ptr&)`,
/// that is called before the policy applies.
template <class Actor>
class supervised final : public Actor {
 public:
  template <class... Arguments>
  supervised(caf::actor_config& config, actor_owner* owner, child_spec spec,
             Arguments&&... arguments)
      : Actor(config, std::forward<Arguments>(arguments)...), child_(*this, *owner, spec) {
    this->set_exception_handler([this](std::exception_ptr& problem) { return fail(problem); });
  }

  /// If its mailbox is empty and no thread runs it, calls `handle` as the handler of a message.
  /// That saves the mailbox and CAF's matching of types. False: the caller is to send the message.
  template <class Handler>
  bool handle_if_idle(caf::execution_unit& unit, const Handler& handle) {
    if (!this->getf(caf::abstract_actor::is_initialized_flag) || !this->mailbox().try_unblock())
      return false;
    this->context(&unit);
    try {
      const owned_actor::turn turn(child_, nullptr);
      turn.throw_if_planted();
      handle();
    } catch (...) {
      this->quit(fail(std::current_exception()));
    }
    if (this->finalize() || this->mailbox().try_block()) return true;
    intrusive_ptr_add_ref(this->ctrl());
    unit.exec_later(this);
    return true;
  }

  using Actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* unit) override {
    child_.enqueue(std::move(message), unit);
  }
  void launch(caf::execution_unit* unit, bool /*lazy*/, bool hide) override {
    child_.launch(unit, hide);
  }
  caf::resumable::resume_result resume(caf::execution_unit* unit,
                                       std::size_t messages_max) override {
    if constexpr (CAF_LOG_LEVEL == CAF_LOG_LEVEL_QUIET) forget_actor_system();
    return Actor::resume(unit, messages_max);
  }
  caf::invoke_message_result consume(caf::mailbox_element& message) override {
    this->current_mailbox_element(&message);
    const owned_actor::turn turn(child_, &message);
    turn.throw_if_planted();
    const auto result = Actor::consume(message);
    STARLING_ASSERT(result != caf::invoke_message_result::skipped, "an actor skips a message");
    return result;
  }
  void on_exit() override {
    try {
      Actor::on_exit();
    } catch (const std::exception&) {
      child_.fail(std::current_exception());
    }
  }
  bool cleanup(caf::error&& reason, caf::execution_unit* unit) override {
    child_.note_exit(reason);
    const bool was_running = Actor::cleanup(std::move(reason), unit);
    child_.leave();
    return was_running;
  }

 private:
  caf::error fail(const std::exception_ptr& problem) {
    if constexpr (requires { this->on_exception(problem); }) {
      try {
        this->on_exception(problem);
      } catch (const std::bad_alloc&) {
        return child_.fail(std::current_exception());
      }
    }
    return child_.fail(problem);
  }

  owned_actor child_;
};

/// The only way to start an actor: it belongs to `owner`, fails as `spec` says, and is counted.
///
/// Throws: what the constructor throws; std::system_error if its own thread cannot start.
template <class Actor, class... Arguments>
auto spawn_actor(actor_owner& owner, child_spec spec, Arguments&&... arguments) {
  const bool is_foreign_thread = caf::logger::current_logger() == nullptr;
  const auto forget = [](const void* /*unused*/) { forget_actor_system(); };
  const std::unique_ptr<const void, decltype(forget)> forgets(is_foreign_thread ? &owner : nullptr,
                                                              forget);
  return owner.system().spawn<supervised<Actor>>(&owner, spec,
                                                 std::forward<Arguments>(arguments)...);
}

}  // namespace starling::actors
