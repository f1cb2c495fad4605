#include "actors/core/swarm/snapshot_driver.hpp"

#include <map>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/send.hpp>

#include "actors/core/adversary/conspiracy_actor.hpp"
#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/link/link_actor.hpp"
#include "actors/core/node/member_actor.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/supervisor/supervisor_actor.hpp"
#include "actors/core/swarm/monitor/monitor_actor.hpp"

namespace starling::actors {

namespace {

/// Stands for the `caf::down_msg` that tells the supervisor of a crash.
struct pending_crash {
  messages::node_id member;
  std::string why;

  static auto saved_fields(auto& self) { return std::tie(self.member, self.why); }
};

using pending_content = std::variant<wake_up, messages::letter, forgery, whisper, member_report,
                                     member_gone, member_lost, pending_crash>;

/// A message in a mailbox, or one that the clock delivers at `due`.
struct pending_message {
  std::uint64_t to = 0;  ///< In the order in which the snapshot lists the actors.
  std::optional<messages::time_point> due;
  pending_content what;

  static auto saved_fields(auto& self) { return std::tie(self.to, self.due, self.what); }
};

/// Null for an actor that has ended, and for none.
template <class Handle>
caf::scheduled_actor* living_actor(const Handle& handle) {
  if (!handle) return nullptr;
  auto* actor = dynamic_cast<caf::scheduled_actor*>(caf::actor_cast<caf::abstract_actor*>(handle));
  return actor != nullptr && !actor->mailbox().closed() ? actor : nullptr;
}

template <class Visit>
void visit_member(caf::scheduled_actor& member, Visit visit) {
  if (auto* peer = dynamic_cast<node_actor*>(&member)) return visit(*peer);
  if (auto* edge = dynamic_cast<leaf_actor*>(&member)) return visit(*edge);
  visit(dynamic_cast<aggregator_actor&>(member));
}

/// Walks the actors of a swarm in a fixed order, the same for writing and for reading.
class snapshot_walk {
 public:
  /// `from`: the checkpoint that `a` reads; null if it writes.
  snapshot_walk(const virtual_swarm& swarm, archive& a, const checkpoint* from)
      : swarm_(swarm),
        wires_(*swarm.wires),
        scheduler_(dynamic_cast<caf::scheduler::test_coordinator&>(swarm.system->scheduler())),
        a_(a),
        from_(from) {}

  /// False where a member that resumes from its saved state has not yet read it.
  bool exchange_actors() {
    a_(scheduler_.clock().current_time);
    list<monitor_actor>(wires_.monitor).exchange(a_, from_);
    a_(list<supervisor_actor>(swarm_.supervisor));
    modules().snapshot(*wires_.shared, a_);
    if (wires_.shared->books) {
      for (auto& [member, book] : *wires_.shared->books) a_(book);
    }
    if (wires_.conspiracy && exchange_life(wires_.conspiracy)) {
      a_(list<conspiracy_actor>(wires_.conspiracy));
    }
    for (const auto& link : wires_.direct_links) list<link_actor>(link);
    bool started = true;
    for (std::uint32_t i = 0; i < wires_.shared->graph->members() && !a_.failed(); ++i) {
      const auto handle = wires_.members->find({i});
      if (!exchange_life(handle)) continue;
      visit_member(list<caf::scheduled_actor>(handle), [&](auto& member) {
        member.exchange(a_);
        started = started && member.started();
        for (const auto& link : member.links()) {
          if (link) list<link_actor>(link).exchange(a_);
        }
      });
    }
    exchange_orphans();
    return started || !wires_.shared->resumed;
  }

  /// The last part of a snapshot, where deadlines wait for the emulation. The run that reads it may
  /// not wait.
  void exchange_emulation() {
    const plan& run = *wires_.shared;
    a_(*(run.emulated_work ? run.emulated_work
                           : std::make_shared<work_tracker>(run.graph->nodes())));
    for (auto* actor : actors_) {
      if (auto* link = dynamic_cast<link_actor*>(actor)) a_(link->transfers());
    }
  }

  /// Nothing where an actor or a message is none of a running swarm's.
  std::optional<std::vector<pending_message>> pending() {
    std::vector<pending_message> all;
    bool known = true;
    const auto add = [&](std::uint64_t to, std::optional<messages::time_point> due,
                         const caf::mailbox_element& element) {
      const auto& content = const_cast<caf::mailbox_element&>(element).content();  // only read
      if (content.match_elements<interrupt_run>()) return;
      auto what = content_of(content);
      known = known && what.has_value();
      if (what) all.push_back({to, due, *std::move(what)});
    };
    for (auto* job : scheduler_.jobs) {
      const auto found = numbers_.find(dynamic_cast<caf::abstract_actor*>(job));
      if (found == numbers_.end()) return std::nullopt;
      auto& mailbox = actors_[found->second]->mailbox();
      mailbox.fetch_more();
      mailbox.queue().peek_all([&](const auto& element) { add(found->second, {}, element); });
    }
    for (const auto& [due, event] : scheduler_.clock().schedule()) {
      const auto* delayed = dynamic_cast<caf::detail::simple_actor_clock::actor_msg*>(event.get());
      if (delayed == nullptr) return std::nullopt;
      const auto found = numbers_.find(delayed->receiver->get());
      if (found != numbers_.end()) add(found->second, due, *delayed->content);  // else it has ended
    }
    return known ? std::optional(std::move(all)) : std::nullopt;
  }

  /// In the order of `pending`, which puts the actors back into the scheduler's queue as they were.
  void deliver(std::vector<pending_message> all) {
    scheduler_.run();  // those that had ended end now
    for (auto& message : all) {
      if (message.to >= actors_.size()) return a_.reject();
      auto* to = actors_[message.to];
      auto element = std::visit([this](auto& what) { return this->element_of(std::move(what)); },
                                message.what);
      if (message.due) {
        scheduler_.clock().schedule_message(*message.due, to->ctrl(), std::move(element));
      } else {
        to->enqueue(std::move(element), nullptr);
      }
    }
  }

 private:
  template <class Actor, class Handle>
  Actor& list(const Handle& handle) {
    auto* actor = living_actor(handle);
    if (actor == nullptr) throw std::runtime_error("an actor of the swarm has ended");
    numbers_.emplace(actor, actors_.size());
    actors_.push_back(actor);
    return dynamic_cast<Actor&>(*actor);
  }

  /// Whether the actor lives; one that had ended is ended again.
  template <class Handle>
  bool exchange_life(const Handle& handle) {
    bool lives = living_actor(handle) != nullptr;
    a_(lives);
    if (!lives && a_.reading() && handle) {
      caf::anon_send_exit(handle, caf::exit_reason::user_shutdown);
    }
    return lives;
  }

  /// The links of a member that has crashed still carry what it had sent.
  void exchange_orphans() {
    for (auto* job : scheduler_.jobs) {
      auto* link = dynamic_cast<link_actor*>(job);
      if (link != nullptr && !numbers_.contains(link)) orphans_.emplace_back(link);
    }
    std::uint64_t count = orphans_.size();
    a_(count);
    if (count > 0 && !wires_.links) return a_.reject();
    for (std::uint64_t i = 0; i < count && !a_.failed(); ++i) {
      if (a_.reading()) {
        orphans_.emplace_back(spawn_link(swarm_.wires, wires_.links({}, 0)));
      }
      list<link_actor>(orphans_[i]).exchange(a_);
    }
  }

  std::optional<pending_content> content_of(const caf::type_erased_tuple& content) const {
    if (content.match_elements<caf::down_msg>()) return crash_of(content.get_as<caf::down_msg>(0));
    std::optional<pending_content> found;
    const auto try_as = [&]<class... T>() {
      ((content.match_elements<T>() ? static_cast<void>(found = content.get_as<T>(0)) : void()),
       ...);
    };
    try_as.template operator()<wake_up, messages::letter, forgery, whisper, member_report,
                               member_gone, member_lost>();
    return found;
  }

  std::optional<pending_content> crash_of(const caf::down_msg& down) const {
    for (std::uint32_t i = 0; i < wires_.shared->graph->members(); ++i) {
      if (wires_.members->find({i}).address() != down.source) continue;
      return pending_crash{{i}, swarm_.system->render(down.reason)};
    }
    return std::nullopt;
  }

  template <class Content>
  static caf::mailbox_element_ptr element_of(Content what) {
    return caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, std::move(what));
  }
  caf::mailbox_element_ptr element_of(const pending_crash& crash) const {
    return element_of(caf::down_msg{wires_.members->find(crash.member).address(),
                                    caf::make_error(caf::sec::runtime_error, crash.why)});
  }

  const virtual_swarm& swarm_;
  const wiring& wires_;
  caf::scheduler::test_coordinator& scheduler_;
  archive& a_;
  const checkpoint* from_;
  std::vector<caf::scheduled_actor*> actors_;
  std::map<const caf::abstract_actor*, std::uint64_t> numbers_;  ///< Positions in `actors_`.
  std::vector<link_handle> orphans_;
};

}  // namespace

std::optional<snapshot_head> head_of_snapshot(std::span<const std::byte> snapshot) {
  archive a(snapshot);
  snapshot_head head;
  a(head);
  return a.failed() ? std::nullopt : std::optional(head);
}

messages::tensor initial_model_of_snapshot(std::span<const std::byte> snapshot) {
  archive a(snapshot);
  messages::tensor initial;
  a(snapshot_head{}, initial);
  return a.failed() ? messages::tensor() : initial;
}

std::uint64_t latest_round_begun(const plan& run) {
  return run.live.gate->between_rounds([](messages::round_number next) { return next.value - 1; });
}

std::optional<std::vector<std::byte>> take_snapshot(const virtual_swarm& swarm) {
  const plan& run = *swarm.wires->shared;
  archive a;
  a(snapshot_head{snapshot_layout, run.options.rounds.max, latest_round_begun(run)},
    messages::tensor(run.initial));
  snapshot_walk walk(swarm, a, nullptr);
  if (!walk.exchange_actors()) return std::nullopt;
  auto messages = walk.pending();
  if (!messages) return std::nullopt;
  a(*messages);
  if (run.external) a(*run.external);
  if (run.emulated_work) walk.exchange_emulation();
  return a.take();
}

void restore_snapshot(const virtual_swarm& swarm, const checkpoint& from) {
  const plan& run = *swarm.wires->shared;
  archive a(from.snapshot, run.graph->members(), run.eavesdropper);
  snapshot_head head;
  a(head, messages::tensor());
  run.live.gate->begun({head.begun});
  snapshot_walk walk(swarm, a, &from);
  walk.exchange_actors();
  std::vector<pending_message> messages;
  a(messages);
  if (run.external && !a.complete()) a(*run.external);  // earlier versions end before it
  if (a.has_more()) {
    walk.exchange_emulation();
  } else {
    run.emulated_work.reset();  // the run goes on as it began
  }
  if (a.complete()) walk.deliver(std::move(messages));
  if (!a.complete()) throw invalid_swarm("--resume", "its snapshot belongs to another swarm");
}

}  // namespace starling::actors
