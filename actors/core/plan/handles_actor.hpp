#pragma once

#include <memory>
#include <mutex>
#include <shared_mutex>
#include <tuple>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/stringification_inspector.hpp>
#include <caf/typed_actor.hpp>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/whisper.hpp"
#include "messages/vocabulary/round_messages.hpp"
#include "transports/link/link.hpp"

// The typed handles of a swarm's actors and the commands they take. These commands never leave the
// process; what does is in messages/vocabulary.

namespace starling::messages {

// Compiled once: as templates, they cost seconds in every unit that sends a `letter`.
caf::error inspect(caf::serializer& sink, letter& message);
caf::error inspect(caf::deserializer& source, letter& message);
void inspect(caf::detail::stringification_inspector& printer, letter& message);

}  // namespace starling::messages

namespace starling::actors {

/// To a member: begin, or go on; to the monitor and the conspiracy: time has passed.
struct wake_up {};
/// To the monitor: a member crashed for the last time.
struct member_gone {
  messages::node_id member;
  std::string why;

  static auto saved_fields(auto& self) { return std::tie(self.member, self.why); }
};
/// To the conspiracy: a member crashed; it may come back.
struct member_lost {
  messages::node_id member;

  static auto saved_fields(auto& self) { return std::tie(self.member); }
};
/// To the monitor: end the run.
struct interrupt_run {};
/// To the supervisor: spawn all members; they hear and do not begin.
struct spawn_swarm {};
/// To the supervisor, then: let them begin.
struct start_swarm {
  bool late = false;      ///< The run is under way elsewhere: they listen first.
  bool new_term = false;  ///< The aggregators that move with the root begin anew, or end here.
};

using link_handle = caf::typed_actor<caf::reacts_to<messages::letter>>;
using member_handle = caf::typed_actor<caf::reacts_to<messages::letter>, caf::reacts_to<wake_up>,
                                       caf::reacts_to<forgery>>;
using monitor_handle = caf::typed_actor<caf::reacts_to<member_report>, caf::reacts_to<member_gone>,
                                        caf::reacts_to<interrupt_run>, caf::reacts_to<host_event>,
                                        caf::reacts_to<wake_up>>;
using conspiracy_handle =
    caf::typed_actor<caf::reacts_to<whisper>, caf::reacts_to<member_lost>, caf::reacts_to<wake_up>>;
using supervisor_handle =
    caf::typed_actor<caf::reacts_to<spawn_swarm>, caf::reacts_to<start_swarm>>;

/// Where each member's actor is now; a restart replaces one.
class directory {
 public:
  explicit directory(std::size_t members) : members_(members) {}

  [[nodiscard]] member_handle find(messages::node_id id) const {
    const std::shared_lock lock(mutex_);
    return id.value < members_.size() ? members_[id.value] : member_handle{};
  }
  /// Calls `use` with all handles, by id; none is replaced meanwhile. Cheaper than many `find`.
  template <class Use>
  void read(Use use) const {
    const std::shared_lock lock(mutex_);
    use(members_);
  }
  void replace(messages::node_id id, member_handle handle) {
    const std::unique_lock lock(mutex_);
    members_[id.value] = std::move(handle);
  }
  /// Hands all handles out and forgets them: without it, links and members keep each other alive.
  [[nodiscard]] std::vector<member_handle> release() {
    const std::unique_lock lock(mutex_);
    return std::exchange(members_, {});
  }

 private:
  mutable std::shared_mutex mutex_;
  std::vector<member_handle> members_;
};

class actor_owner;
struct message_batches;

/// What every actor of one run is connected to.
struct wiring {
  std::shared_ptr<const plan> shared;
  std::shared_ptr<directory> members;
  monitor_handle monitor;
  conspiracy_handle conspiracy;    ///< Null unless the plan's adversaries eavesdrop.
  transports::link_factory links;  ///< Empty: direct delivery everywhere.
  /// By host: what carries letters to the members there. Empty where all members live here.
  std::vector<link_handle> hosts;
  /// Where delivery is direct, edges differ in nothing: these carry the letters of all of them.
  std::vector<link_handle> direct_links;
  /// See actors/core/link/batches_actor.hpp. Null: each report and letter is a CAF message of its
  /// own.
  std::shared_ptr<message_batches> batches{};
  /// Of the members, links, monitor and supervisor. Null where there are only connections.
  std::shared_ptr<actor_owner> owner{};
};

/// The actors of a run that has not started yet.
struct spawned_swarm {
  caf::actor_system& system;
  std::shared_ptr<wiring> wires;
  supervisor_handle supervisor;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::wake_up)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::host_event)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::member_gone)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::interrupt_run)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::spawn_swarm)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::start_swarm)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::member_report)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::member_lost)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::whisper)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::forgery)
