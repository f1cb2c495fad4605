#include "actors/jobs/dispatcher/dispatcher_actor.hpp"

#include <exception>
#include <set>

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/jobs/dispatcher/dispatcher.hpp"

namespace starling::actors {

/// From the dispatcher to itself: behind the messages that are waiting, or as its timer.
struct flush_dispatcher {
  std::optional<messages::time_point> timer;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::flush_dispatcher)

namespace starling::actors {

namespace {

using whole_dispatcher_handle =
    dispatcher_handle::extend<caf::reacts_to<from_peer>, caf::reacts_to<flush_dispatcher>>;

class dispatcher_actor : public whole_dispatcher_handle::base {
 public:
  dispatcher_actor(caf::actor_config& config, peer_handle peer, std::shared_ptr<dispatcher> core)
      : whole_dispatcher_handle::base(config), peer_(std::move(peer)), core_(std::move(core)) {}

  behavior_type make_behavior() override {
    set_exit_handler([this](const caf::exit_msg& exit) {
      core_->close(clock().now());
      quit(exit.reason);
    });
    // All that was accepted is in the store. A process that went on without its dispatcher would
    // answer nobody, and keep other servers from taking over.
    set_exception_handler([](std::exception_ptr& bug) -> caf::error {
      try {
        std::rethrow_exception(bug);
      } catch (...) {
        std::terminate();  // It prints the exception.
      }
    });
    flush_soon();
    return {[this](to_dispatcher& message) {
              core_->handle(std::move(message.request), clock().now());
              flush_soon();
            },
            [this](const from_peer& message) {
              core_->handle(message.event, clock().now());
              flush_soon();
            },
            [this](const flush_dispatcher& message) { flush(message.timer); }};
  }

  void on_exit() override {
    core_.reset();
    peer_ = nullptr;
  }

 private:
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

  peer_handle peer_;
  std::shared_ptr<dispatcher> core_;
  bool flush_is_queued_ = false;
  std::set<messages::time_point> timers_;
};

}  // namespace

dispatcher_handle spawn_dispatcher(caf::actor_system& system, const peer_handle& peer,
                                   dispatcher_options options) {
  if (!options.wall_clock) {
    options.wall_clock = [](messages::time_point) {
      return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    };
  }
  const whole_dispatcher_handle spawned = system.spawn<dispatcher_actor>(
      peer, std::make_shared<dispatcher>(std::move(options), system.clock().now()));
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
