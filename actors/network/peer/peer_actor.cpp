#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <ratio>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>

#include <caf/actor_clock.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/network/peer/peer_core.hpp"
#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::actors {

/// From the clock to a peer actor.
struct peer_timer {
  messages::time_point at;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::peer_timer)

namespace starling::actors {

namespace {

/// Deadlines are rounded up to this, so that the heartbeats of many sessions share a wake-up.
using peer_timer_tick = std::chrono::duration<std::int64_t, std::ratio<1, 50>>;

using timed_peer_handle = peer_handle::extend<caf::reacts_to<peer_timer>>;

/// Runs a `peer_core`: writes its frames to the links, and sends its events to the application.
class peer_actor : public timed_peer_handle::base {
 public:
  peer_actor(caf::actor_config& config, peer_options options, peer_environment environment)
      : timed_peer_handle::base(config),
        core_(std::move(options)),
        environment_(std::move(environment)) {}

  behavior_type make_behavior() override {
    return {
        [this](attach_link& link) { open_link(link); },
        [this](link_frame& frame) {
          carry_out(core_.receive(frame.session, std::move(frame.bytes), now()));
        },
        [this](link_ended& end) { carry_out(core_.detach(end.session, end.detail, now())); },
        [this](to_peer& request) { carry_out(core_.step(std::move(request.command), now())); },
        [this](set_application& request) { application_ = std::move(request.application); },
        [this](read_peer_statistics) { return core_.statistics(); },
        [this](peer_timer timer) {
          timers_.erase(timer.at);
          carry_out(core_.advance(now()));
        },
    };
  }

  void on_exit() override {
    application_ = nullptr;
    for (auto& effect : core_.stop(now())) perform(effect);
    environment_ = {};
  }

 private:
  peer_time now() {
    const auto steady = clock().now();
    if (environment_.wall_clock) return {steady, environment_.wall_clock(steady)};
    return {steady,
            std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now())};
  }

  void open_link(attach_link& link) {
    if (!sinks_.emplace(link.session, link.sink).second) {
      const auto number = std::to_string(link.session.value);
      return link.sink->close({close_reason::protocol_error, "session " + number + " is in use"});
    }
    carry_out(core_.attach(link.session, link.terms, now()));
  }

  void carry_out(peer_effects effects) {
    for (auto& effect : effects) perform(effect);
    arm_timer();
  }

  void perform(peer_effect& effect) {
    if (auto* frame = std::get_if<write_frame>(&effect)) {
      sinks_.at(frame->session)->send(std::move(frame->bytes));
    } else if (const auto* end = std::get_if<close_link>(&effect)) {
      sinks_.extract(end->session).mapped()->close(end->cause);
    } else {
      report(std::get<peer_event>(effect));
    }
  }

  void report(peer_event& event) {
    const auto* joined = std::get_if<peer_joined>(&event);
    if (joined != nullptr) sinks_.at(joined->session)->joined(*joined);
    const auto* banned = std::get_if<peer_banned>(&event);
    if (banned != nullptr && environment_.on_ban) environment_.on_ban(*banned);
    if (application_) send(application_, from_peer{std::move(event)});
  }

  /// A scheduled message cannot be withdrawn, so one is added only if it comes before all others.
  void arm_timer() {
    const auto deadline = core_.next_deadline();
    if (!deadline) return;
    const messages::time_point at = std::chrono::ceil<peer_timer_tick>(*deadline);
    if (!timers_.empty() && *timers_.begin() <= at) return;
    timers_.insert(at);
    clock().schedule_message(
        at, caf::strong_actor_ptr(ctrl()),
        caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, peer_timer{at}));
  }

  peer_core core_;
  peer_environment environment_;
  peer_application_handle application_;
  std::map<session_id, std::shared_ptr<frame_sink>> sinks_;
  std::set<messages::time_point> timers_;  ///< Scheduled, and not yet received.
};

}  // namespace

peer_environment simulated_environment(std::chrono::seconds offset) {
  using namespace std::chrono;
  const messages::wall_time start = sys_days(year(2030) / January / 1) + offset;
  return {.wall_clock = [start](messages::time_point now) {
    return start + floor<microseconds>(now.time_since_epoch());
  }};
}

peer_handle spawn_peer(actor_owner& owner, peer_options options, peer_environment environment) {
  if (const auto problem = check_options(options); !problem.empty()) {
    throw std::invalid_argument(problem);
  }
  return spawn_actor<peer_actor>(owner, {actor_kind::peer}, std::move(options),
                                 std::move(environment));
}

}  // namespace starling::actors
