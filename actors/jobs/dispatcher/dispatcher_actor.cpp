#include "actors/jobs/dispatcher/dispatcher_actor.hpp"

#include <semaphore>
#include <set>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/jobs/dispatcher/dispatcher.hpp"
#include "actors/system/scheduling_driver.hpp"

namespace starling::actors {

/// From the dispatcher to itself: behind the messages that are waiting, or as its timer.
struct flush_dispatcher {
  std::optional<messages::time_point> timer;
};

/// An event of the peer that has passed the verifier. All do, so that they keep their order.
struct verified_event {
  std::variant<peer_event, checked_message> event;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::flush_dispatcher)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::verified_event)

namespace starling::actors {

namespace {

using whole_dispatcher_handle =
    dispatcher_handle::extend<caf::reacts_to<from_peer>, caf::reacts_to<verified_event>,
                              caf::reacts_to<flush_dispatcher>>;

/// When the verifier is this far behind, the dispatcher waits for it. So does the peer, which
/// shares the dispatcher's thread, and the links then stop reading.
constexpr std::ptrdiff_t unverified_events_max = 64;
using verifier_slots = std::counting_semaphore<unverified_events_max>;

/// Signatures are a third of the dispatcher's work, and clients should not wait behind them.
class verifier_actor : public peer_application_handle::base {
 public:
  verifier_actor(caf::actor_config& config, whole_dispatcher_handle dispatcher,
                 std::shared_ptr<verifier_slots> slots)
      : peer_application_handle::base(config),
        dispatcher_(std::move(dispatcher)),
        slots_(std::move(slots)) {}

  behavior_type make_behavior() override {
    schedule_as_batch_work();  // or each batch of receipts would preempt the dispatcher
    return {[this](from_peer& message) {
      if (const auto* received = std::get_if<message_received>(&message.event)) {
        send(dispatcher_, verified_event{check_message(*received)});
      } else {
        send(dispatcher_, verified_event{std::move(message.event)});
      }
      slots_->release();
    }};
  }
  void on_exit() override { dispatcher_ = nullptr; }

 private:
  whole_dispatcher_handle dispatcher_;
  std::shared_ptr<verifier_slots> slots_;
};

class dispatcher_actor : public whole_dispatcher_handle::base {
 public:
  dispatcher_actor(caf::actor_config& config, actor_owner* owner, peer_handle peer,
                   std::shared_ptr<dispatcher> core, bool verifier_thread)
      : whole_dispatcher_handle::base(config),
        owner_(owner),
        peer_(std::move(peer)),
        core_(std::move(core)) {
    if (verifier_thread) slots_ = std::make_shared<verifier_slots>(unverified_events_max);
  }

  behavior_type make_behavior() override {
    set_exit_handler([this](const caf::exit_msg& exit) {
      core_->close(clock().now());
      quit(exit.reason);
    });
    if (slots_) {
      verifier_ = spawn_actor<verifier_actor>(
          *owner_, {actor_kind::verifier, on_failure::escalate, actor_start::on_own_thread},
          whole_dispatcher_handle(this), slots_);
    }
    flush_soon();
    return {[this](to_dispatcher& message) {
              core_->handle(std::move(message.request), clock().now());
              flush_soon();
            },
            [this](from_peer& message) { receive(std::move(message)); },
            [this](verified_event& message) {
              std::visit([this](auto& event) { core_->handle(std::move(event), clock().now()); },
                         message.event);
              flush_soon();
            },
            [this](const flush_dispatcher& message) { flush(message.timer); }};
  }

  void on_exit() override {
    if (verifier_) caf::anon_send_exit(verifier_, caf::exit_reason::user_shutdown);
    verifier_ = nullptr;
    core_.reset();
    peer_ = nullptr;
  }

 private:
  void receive(from_peer message) {
    if (verifier_) {
      while (!slots_->try_acquire_for(std::chrono::milliseconds(100))) {
        if (owner_->is_ending()) return;
      }
      return send(verifier_, std::move(message));
    }
    core_->handle(message.event, clock().now());
    flush_soon();
  }

  void flush_soon() {
    if (!std::exchange(flush_is_queued_, true)) send(this, flush_dispatcher{});
  }

  void flush(std::optional<messages::time_point> timer) {
    if (timer) {
      timers_.erase(*timer);
    } else {
      flush_is_queued_ = false;
    }
    for (auto& command : core_->flush(clock().now())) send(peer_, to_peer{std::move(command)});
    // A timer cannot be cancelled, so one is added only if it is the earliest.
    const auto deadline = core_->next_deadline();
    if (!timers_.empty() && *timers_.begin() <= deadline) return;
    timers_.insert(deadline);
    delayed_send(this, std::max(deadline - clock().now(), messages::duration::zero()),
                 flush_dispatcher{deadline});
  }

  actor_owner* owner_;
  peer_handle peer_;
  std::shared_ptr<dispatcher> core_;
  peer_application_handle verifier_;       ///< Only with `verifier_thread`.
  std::shared_ptr<verifier_slots> slots_;  ///< Likewise.
  bool flush_is_queued_ = false;
  std::set<messages::time_point> timers_;
};

}  // namespace

dispatcher_handle spawn_dispatcher(actor_owner& owner, const peer_handle& peer,
                                   dispatcher_options options) {
  if (!options.wall_clock) {
    options.wall_clock = [](messages::time_point) {
      return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    };
  }
  const bool verifier_thread = options.verifier_thread;
  const whole_dispatcher_handle spawned = spawn_actor<dispatcher_actor>(
      owner, {actor_kind::dispatcher}, &owner, peer,
      std::make_shared<dispatcher>(std::move(options), owner.system().clock().now()),
      verifier_thread);
  caf::anon_send(peer, set_application{spawned});
  return spawned;
}

peer_options dispatcher_peer_options(std::shared_ptr<const messages::identity> identity,
                                     const peer_entropy& entropy) {
  // Content is read from the store again when it is needed, so the cache holds about one item.
  constexpr messages::byte_count content_max{std::size_t{64} << 20U};
  static_assert(content_max.value >= job_file_bytes_max);
  return {.identity = std::move(identity),
          .entropy = entropy,
          .silence_max = std::chrono::seconds(15),
          .forwards_publications = false,
          .supplies_content = true,
          .content_item_max = content_max,
          .content_cache_max = content_max};
}

}  // namespace starling::actors
