#include "actors/core/node/member_actor.hpp"

#include <set>
#include <type_traits>

#include "actors/core/plan/update_tally.hpp"
#include "actors/core/reports/run_result.hpp"

#include <exception>
#include <type_traits>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/link/batches_actor.hpp"
#include "actors/core/plan/handover.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/reports/member_observer.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::actors {

namespace {

/// One update may have been refused for several reasons.
void count_rejections(const member_report& report, update_tally& into) {
  std::set<messages::node_id> senders;
  for (const auto& one : report.refused) {
    if (is_rejection(one.why) && one.why != messages::refusal::unknown_sender)
      senders.insert(one.peer);
  }
  for (const auto sender : senders) into.count_rejection(sender);
}

}  // namespace

namespace {

/// What happened, for the trace of a deterministic run.
void trace(const plan& shared, const caf::actor_clock& clock, messages::node_id member,
           std::uint64_t what, std::uint64_t detail) {
  if (!shared.trace) return;
  shared.trace->add(static_cast<std::uint64_t>((clock.now() - shared.start).count()));
  shared.trace->add(member.value);
  shared.trace->add(what);
  shared.trace->add(detail);
}

/// The queues between hosts follow the model's size, which only the members may know.
void note_message_size(const plan& shared, std::uint64_t bytes) {
  if (shared.dimension != 0 || !shared.between_hosts) return;
  auto& largest = modules().largest_message(*shared.between_hosts);
  for (auto seen = largest.load(); seen < bytes;) {
    if (largest.compare_exchange_weak(seen, bytes)) return;
  }
}

}  // namespace

template <class Core>
member_actor<Core>::member_actor(caf::actor_config& config, Core core, messages::node_id id,
                                 std::shared_ptr<const wiring> wires)
    : member_handle::base(config), core_(std::move(core)), id_(id), wires_(std::move(wires)) {}

template <class Core>
void member_actor<Core>::on_exception(const std::exception_ptr& problem) try {
  if (wires_->shared->observer) std::rethrow_exception(problem);
} catch (const std::exception& error) {
  wires_->shared->observer->on_crash(id_, error);
} catch (...) {
  return;  // it has nothing to tell
}

template <class Core>
void member_actor<Core>::hear(const messages::letter& what) {
  trace(*wires_->shared, clock(), id_, what.what.index(), what.from.value);
  if (const auto& observer = wires_->shared->observer) observer->on_receive(what);
  step([&](auto now, effects& out) {
    // A parent on another host may call before this one has begun.
    if (!started_ && wires_->shared->graph->parent(id_) == what.from) {
      started_ = true;
      core_.start(now, out);
    }
    core_.hear(what, now, out);
  });
}

template <class Core>
auto member_actor<Core>::make_behavior() -> behavior_type {
  return {
      [this](messages::letter& what) { hear(what); },
      [this](wake_up) {
        if (armed_ && clock().now() >= *armed_) armed_.reset();
        step([&](auto now, effects& out) {
          std::exchange(started_, true) ? core_.wake(now, out) : core_.start(now, out);
        });
      },
      [this](forgery& what) {
        trace(*wires_->shared, clock(), id_, 200, what.round.value);
        if constexpr (std::is_base_of_v<participant, Core>) {
          step([&](auto now, effects& out) { core_.hear(what, now, out); });
        }
      },
  };
}

template <class Core>
auto member_actor<Core>::resume(caf::execution_unit* worker, std::size_t messages_max)
    -> caf::resumable::resume_result {
  prefetch();
  // A single node waits for nobody, and would keep the monitor off the only thread.
  if (wires_->shared->graph->members() == 1) messages_max = 1;
  return member_handle::base::resume(worker, messages_max);
}

template <class Core>
void member_actor<Core>::on_exit() {
  end_outside_work();
  links_ = {};
  if constexpr (!std::is_same_v<Core, program_core>) {
    auto* next = wires_->shared->live.gate->successor();
    if (next == nullptr || !next->collecting) return;
    auto& legacy = next->legacies[id_.value];
    try {
      if constexpr (!std::is_same_v<Core, leaf>) legacy.memory = core_.rule_memory();
      if constexpr (std::is_base_of_v<participant, Core>) {
        if (next->keeps_states) legacy.state = core_.strategy_state();
      }
    } catch (...) {
      ++wires_->shared->counters->restarts;  // it starts afresh, as after any crash
      legacy.failure = std::current_exception();
    }
  }
}

template <class Core>
template <class Step>
void member_actor<Core>::step(Step&& run) {
  const work_tracker::step tracked(wires_->shared->work.get(), id_);
  const phase_times::timer timed(wires_->shared->counters->phases, &phase_times::busy);
  thread_local effects todo;
  todo.clear();
  auto now = step_time(*wires_->shared, clock());
  run(now, todo);
  for (;;) {
    const bool again = todo.again;
    if constexpr (std::is_base_of_v<participant, Core>) {
      if (delegated_at_ != messages::time_point() && !core_.has_delegated_work())
        end_outside_work();  // the next round may delegate within this step
    }
    carry_out(todo);
    if (!again) break;
    if (!may_step_at_once()) {
      send(member_handle(this), wake_up{});
      break;
    }
    now = step_time(*wires_->shared, clock());
    core_.wake(now, todo);
  }
  arm(now);
  if (wires_->shared->counters->phases.clock != nullptr) show_activity();
}

template <class Core>
void member_actor<Core>::show_activity() {
  auto& counters = *wires_->shared->counters;
  if constexpr (std::is_base_of_v<participant, Core>) {
    if (!core_.has_delegated_work() && !core_.emulates_work()) {
      end_outside_work();
    } else if (!std::exchange(works_outside_, true)) {
      ++counters.phases.training_now;
      if (core_.has_delegated_work()) delegated_at_ = counters.phases.clock();
    }
  }
  if constexpr (requires { core_.awaited(); }) {
    if (counters.updates && counters.updates->is_scraped())
      counters.updates->note_awaited(id_, core_.awaited());
  }
}

template <class Core>
void member_actor<Core>::end_outside_work() {
  if (!std::exchange(works_outside_, false)) return;
  auto& phases = wires_->shared->counters->phases;
  --phases.training_now;
  if (delegated_at_ == messages::time_point()) return;
  const auto took = (phases.clock() - std::exchange(delegated_at_, {})).count();
  phases.busy += took;
  phases.training += took;
}

/// Whether a `wake_up` to itself would be the next thing that this thread handles anyway. On
/// virtual time and in asynchronous rounds, other actors get a turn first.
template <class Core>
bool member_actor<Core>::may_step_at_once() {
  const auto& shared = *wires_->shared;
  return started_ && !shared.trace && shared.options.rounds.mode != round_mode::asynchronous &&
         shared.graph->members() > 1 && mailbox().empty();
}

template <class Core>
void member_actor<Core>::carry_out(effects& todo) {
  if (const auto& observer = wires_->shared->observer) {
    observer->on_step(id_, todo, clock().now() - wires_->shared->start);
  }
  for (const auto& letter : todo.letters) {
    const std::uint64_t bytes = messages::encoded_size(letter.what);
    sent_bytes_ += bytes;
    note_message_size(*wires_->shared, bytes);
  }
  // First: whoever acts on a letter may close the round that a report is about.
  for (auto& report : todo.reports) {
    trace(*wires_->shared, clock(), id_, 100 + static_cast<std::uint64_t>(report.what),
          report.round.value);
    report.bytes = std::exchange(sent_bytes_, 0);
    if (const auto& tally = wires_->shared->counters->updates) count_rejections(report, *tally);
    if (id_.value >= wires_->shared->graph->nodes()) {
      const auto& counters = *wires_->shared->counters;
      report.totals = process_totals{counters.bytes_sent, counters.samples_worked};
    }
    send_report(std::move(report));
  }
  for (auto& range : todo.sent_ahead) {
    const auto& courier = wires_->hosts[wires_->shared->home->host_of(range.to)];
    send(courier, std::move(range));
  }
  for (auto& letter : todo.letters) send_letter(std::move(letter));
  for (auto& whisper : todo.whispers) send(wires_->conspiracy, std::move(whisper));
  todo.clear();
}

template <class Core>
void member_actor<Core>::send_report(member_report&& report) {
  if (!wires_->batches) return send(wires_->monitor, std::move(report));
  if (wires_->batches->reports.push(packed_report(std::move(report))))
    send(wires_->monitor, wake_up{});
}

template <class Core>
void member_actor<Core>::send_letter(effects::outgoing&& letter) {
  if (!wires_->batches || wires_->batches->links.empty()) {
    return send(link(letter.slot), std::move(letter.what));
  }
  auto& direct = wires_->batches->link_to(letter.what.to);
  if (direct.letters.push(std::move(letter.what))) send(direct.actor, wake_up{});
}

template <class Core>
void member_actor<Core>::arm(messages::time_point now) {
  const auto next = core_.next_deadline();
  if (!next) return;
  const auto due = *next + time_paused(*wires_->shared);
  if (armed_ && *armed_ <= due) return;
  armed_ = due;
  // A pause during the step moves `due`, and the timer must not fire before it.
  const auto delay = wires_->shared->live.pause ? due - clock().now() : *next - now;
  wake_after<member_handle>(*this, *wires_->shared, std::max(delay, messages::duration{}));
}

template <class Core>
const link_handle& member_actor<Core>::link(std::size_t slot) {
  const auto& direct = wires_->direct_links;
  if (!direct.empty()) return direct[id_.value % direct.size()];
  auto& own = links_.edit();
  if (own.empty()) own.resize(std::max<std::size_t>(1, wires_->shared->graph->links(id_)));
  slot %= own.size();
  auto& handle = own[slot];
  if (!handle) {
    auto behaviour = wires_->links ? wires_->links(id_, slot) : nullptr;
    handle = spawn_link(wires_, std::move(behaviour));
  }
  return handle;
}

template <class Core>
void member_actor<Core>::exchange(archive& a) {
  std::vector<std::uint64_t> slots;
  for (std::size_t slot = 0; slot < links().size(); ++slot) {
    if (links()[slot]) slots.push_back(slot);
  }
  if constexpr (std::is_same_v<Core, program_core>) {
    a.reject();  // the parts of a program save a consistent cut of their own
  } else {
    a(core_, started_, armed_, sent_bytes_, slots);
  }
  if (!a.reading() || a.failed()) return;
  for (const auto slot : slots) link(slot);
}

template class member_actor<node>;
template class member_actor<leaf>;
template class member_actor<aggregator>;
template class member_actor<program_core>;

}  // namespace starling::actors
