#include "actors/network/peer/memory_link_actor.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <caf/actor_clock.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

/// From one end of a memory link, 0 or 1, to the link's actor.
struct memory_link_frame {
  std::uint32_t from = 0;
  std::vector<std::byte> bytes;
};
struct memory_link_close {
  std::uint32_t from = 0;
  close_cause cause;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::memory_link_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::memory_link_close)

namespace starling::actors {

namespace {

using memory_link_ends_handle = memory_link_handle::extend<caf::reacts_to<memory_link_frame>,
                                                           caf::reacts_to<memory_link_close>>;

class memory_link_sink final : public frame_sink {
 public:
  memory_link_sink(memory_link_ends_handle link, std::uint32_t end)
      : link_(std::move(link)), end_(end) {}

  void send(std::vector<std::byte> frame) override {
    caf::anon_send(link_, memory_link_frame{end_, std::move(frame)});
  }
  void close(const close_cause& cause) override {
    caf::anon_send(link_, memory_link_close{end_, cause});
  }

 private:
  memory_link_ends_handle link_;
  std::uint32_t end_;
};

class memory_link_actor : public memory_link_ends_handle::base {
 public:
  memory_link_actor(caf::actor_config& config, memory_link_end first, memory_link_end second,
                    memory_link_options options)
      : memory_link_ends_handle::base(config),
        ends_{std::move(first), std::move(second)},
        options_(std::move(options)) {}

  behavior_type make_behavior() override {
    start_ = clock().now();
    for (const std::uint32_t end : {0U, 1U}) open_end(end);
    return {
        [this](cut_link) { cut(); },
        [this](memory_link_frame& frame) { carry(frame); },
        [this](memory_link_close& request) { close(request); },
    };
  }

  void on_exit() override {
    ends_ = {};
    options_.on_closed = nullptr;
  }

 private:
  void open_end(std::uint32_t end) {
    if (transports::emulates(options_.emulate)) {
      lines_[end].emplace(options_.emulate, messages::substream(options_.seed, "memory link", end));
    }
    auto sink =
        std::make_shared<memory_link_sink>(caf::actor_cast<memory_link_ends_handle>(this), end);
    send(ends_[end].peer, attach_link{ends_[end].session, std::move(sink), ends_[end].terms});
  }

  void carry(memory_link_frame& frame) {
    const std::uint32_t to = 1 - frame.from;
    auto& line = lines_[frame.from];
    if (!line) return send(ends_[to].peer, link_frame{ends_[to].session, std::move(frame.bytes)});
    const auto now = clock().now();
    std::vector<messages::duration> delays;
    line->carry({{frame.from}, {to}, {frame.bytes.size()}}, now - start_, delays);
    for (const auto delay : delays) {
      deliver_at(now + delay, to, link_frame{ends_[to].session, frame.bytes});
    }
  }

  /// The other end learns of it after the frames that are under way, such as the goodbye.
  void close(const memory_link_close& request) {
    const std::uint32_t to = 1 - request.from;
    link_ended ended{ends_[to].session};
    if (lines_[request.from]) {
      deliver_at(std::max(last_arrival_[to], clock().now()), to, std::move(ended));
    } else {
      send(ends_[to].peer, std::move(ended));
    }
    finish(request.cause);
  }

  void cut() {
    const close_cause cause{close_reason::link_closed, "the link was cut"};
    for (const auto& end : ends_) send(end.peer, link_ended{end.session, cause.detail});
    finish(cause);
  }

  void finish(const close_cause& cause) {
    if (options_.on_closed) options_.on_closed(cause);
    quit();
  }

  /// Without a sender, so that a frame under way does not keep this actor alive.
  template <class Message>
  void deliver_at(messages::time_point at, std::uint32_t to, Message message) {
    last_arrival_[to] = std::max(last_arrival_[to], at);
    clock().schedule_message(
        at, caf::actor_cast<caf::strong_actor_ptr>(ends_[to].peer),
        caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, std::move(message)));
  }

  std::array<memory_link_end, 2> ends_;
  memory_link_options options_;
  std::array<std::optional<transports::emulated_link>, 2> lines_;  ///< By the sending end.
  std::array<messages::time_point, 2> last_arrival_{};             ///< By the receiving end.
  messages::time_point start_;
};

}  // namespace

memory_link_handle spawn_memory_link(actor_owner& owner, memory_link_end first,
                                     memory_link_end second, memory_link_options options) {
  return spawn_actor<memory_link_actor>(owner, {actor_kind::memory_link}, std::move(first),
                                        std::move(second), std::move(options));
}

}  // namespace starling::actors
