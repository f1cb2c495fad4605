#include "actors/core/spawn/owned_actor.hpp"

#include <stdexcept>
#include <typeinfo>

#include <caf/logger.hpp>
#include <caf/system_messages.hpp>

#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/error_text_actor.hpp"
#include "actors/core/spawn/owner_driver.hpp"
#include "actors/core/spawn/worker_pool_actor.hpp"
#include "messages/threads/thread_driver.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

namespace {

/// A message with its time of arrival, for which the elements of CAF 0.17 have no room.
class timed_element final : public caf::mailbox_element {
 public:
  explicit timed_element(caf::mailbox_element_ptr message, std::shared_ptr<void> held = {})
      : mailbox_element(std::move(message->sender), message->mid, std::move(message->stages)),
        inner_(std::move(message)),
        held_(std::move(held)) {}

  /// Null for any other element.
  static const timed_element* from(const caf::mailbox_element& message) {
    // The class is local to this file, so its description exists once.
    const bool is_timed = &typeid(message) == &typeid(timed_element);
    // NOLINTNEXTLINE(*-static-cast-downcast): dynamic_cast would compare names for each message
    return is_timed ? static_cast<const timed_element*>(&message) : nullptr;
  }

  caf::type_erased_tuple& content() override { return inner_->content(); }
  [[nodiscard]] const caf::type_erased_tuple& content() const override { return inner_->content(); }
  caf::message move_content_to_message() override { return inner_->move_content_to_message(); }
  [[nodiscard]] caf::message copy_content_to_message() const override {
    return inner_->copy_content_to_message();
  }

  const std::chrono::steady_clock::time_point arrival = std::chrono::steady_clock::now();

 private:
  caf::mailbox_element_ptr inner_;
  std::shared_ptr<void> held_;
};

std::atomic<actor_kind> planted_kind{};
std::atomic<std::int64_t> messages_until_fault = 0;

bool is_sample(std::uint64_t number) {
  return number % messages_per_sample == 0 && actor_timing::is_on();
}

/// By default an actor exits on these, whoever has sent them.
bool would_end_actor(const caf::mailbox_element& message) {
  const auto& content = message.content();
  return content.match_elements<caf::exit_msg>() || content.match_elements<caf::error>();
}

bool is_orderly_exit(const caf::error& reason) {
  return !reason || reason == caf::exit_reason::user_shutdown || reason == caf::exit_reason::kill ||
         reason == caf::exit_reason::unreachable;
}

}  // namespace

std::string failure_text(const std::exception_ptr& problem) try {
  std::rethrow_exception(problem);
} catch (const std::exception& error) {
  return optimizers::failure_text(error);
} catch (...) {
  return messages::text_of(problem);
}

void plant_actor_fault(actor_kind kind, std::uint64_t nth) {
  planted_kind = kind;
  messages_until_fault = static_cast<std::int64_t>(nth);
}

void forget_actor_system() {
  if (caf::logger::current_logger() != nullptr) caf::logger::set_current_actor_system(nullptr);
}

caf::mailbox_element_ptr make_probe(std::shared_ptr<void> held) {
  // CAF answers this request itself, and ignores it as a message without a sender.
  auto request = caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, caf::sys_atom_v,
                                           caf::get_atom_v, std::string("info"));
  return caf::mailbox_element_ptr(new timed_element(std::move(request), std::move(held)));
}

owned_actor::owned_actor(caf::scheduled_actor& self, actor_owner& owner, child_spec spec)
    : self_(&self),
      owner_(owner.shared_from_this()),
      kind_(spec.kind),
      policy_(spec.policy),
      is_lazy_(spec.start == actor_start::with_first_message) {
  if (spec.start == actor_start::on_own_thread) {
    inbox_ = owner.start_own_thread().inbox();
  } else if (const auto& pool = owner.options().pool) {
    inbox_ = pool->inbox();
  }
}

owned_actor::~owned_actor() {
  drop_waiting();
}

void owned_actor::launch(caf::execution_unit* unit, bool hide) {
  count_event(kind_, actor_event::spawned);
  owner_->adopt(*this);
  self_->caf::scheduled_actor::launch(inbox_ != nullptr ? inbox_ : unit, is_lazy_, hide);
}

void owned_actor::enqueue(caf::mailbox_element_ptr message, caf::execution_unit* unit) {
  if (traits_of(kind_).is_exposed && !owner_->is_ending() && would_end_actor(*message)) return;
  if (!self_->mailbox().closed()) {
    waiting_.fetch_add(1, std::memory_order_relaxed);
    if (is_sample(count_event(kind_, actor_event::arrived)))
      message.reset(new timed_element(std::move(message)));
  }
  self_->caf::scheduled_actor::enqueue(std::move(message), inbox_ != nullptr ? inbox_ : unit);
}

caf::error owned_actor::fail(const std::exception_ptr& problem) noexcept try {
  if (!std::exchange(has_failed_, true)) count_event(kind_, actor_event::failed);
  if (policy_ == on_failure::escalate) owner_->fail(problem, kind_);
  return caf::make_error(caf::sec::runtime_error, failure_text(problem));
} catch (const std::bad_alloc&) {
  // Even an error without a text allocates, so whoever monitors the actor will not restart it.
  owner_->fail(problem, kind_);
  return {};
}

void owned_actor::note_exit(const caf::error& reason) noexcept try {
  if (has_failed_ || is_orderly_exit(reason)) return;
  fail(std::make_exception_ptr(std::runtime_error(error_text(self_->home_system(), reason))));
} catch (const std::bad_alloc&) {
  fail(std::current_exception());
}

void owned_actor::leave() noexcept {
  drop_waiting();
  count_event(kind_, actor_event::ended);
  owner_->release(*this);
}

caf::strong_actor_ptr owned_actor::handle() const {
  return {intrusive_ptr_upgrade_weak(self_->ctrl()) ? self_->ctrl() : nullptr, false};
}

void owned_actor::drop_waiting() noexcept {
  if (const auto left = waiting_.exchange(0)) count_event(kind_, actor_event::dropped, left);
}

owned_actor::turn::turn(owned_actor& child, const caf::mailbox_element* message)
    : kind_(child.kind_) {
  if (message == nullptr) {
    if (is_sample(count_event(kind_, actor_event::arrived))) {
      began_ = std::chrono::steady_clock::now();
      note_sample(kind_, message_phase::mailbox, {});
    }
  } else {
    child.waiting_.fetch_sub(1, std::memory_order_relaxed);
    if (const auto* timed = timed_element::from(*message)) {
      began_ = std::chrono::steady_clock::now();
      note_sample(kind_, message_phase::mailbox, began_ - timed->arrival);
    }
  }
  count_event(kind_, actor_event::begun);
}

owned_actor::turn::~turn() {
  count_event(kind_, actor_event::handled);
  if (began_ != std::chrono::steady_clock::time_point())
    note_sample(kind_, message_phase::handler, std::chrono::steady_clock::now() - began_);
}

void owned_actor::turn::throw_if_planted() const {
  if (messages_until_fault.load(std::memory_order_relaxed) > 0 && planted_kind == kind_ &&
      --messages_until_fault == 0)
    throw std::logic_error("a planted fault");
}

}  // namespace starling::actors
