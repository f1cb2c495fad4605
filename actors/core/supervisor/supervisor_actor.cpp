#include "actors/core/supervisor/supervisor_actor.hpp"

#include <exception>

#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/node/member_actor.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/core/reports/split_run.hpp"
#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/error_text_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

using messages::node_id;

namespace {

/// glibc extends the heap of a thread other than the main one by a single page at a time, with a
/// system call each. One large allocation extends it for the next members in one call.
void extend_heap_before(std::uint32_t member) {
  constexpr std::uint32_t members_per_extension = 48;
  constexpr std::size_t extension_bytes = 120U << 10U;  // below the size that glibc maps by itself
  if (member % members_per_extension != members_per_extension - 1) return;
  void* volatile block = ::operator new(extension_bytes);  // volatile: or the pair is removed
  ::operator delete(block);
}

actor_kind kind_of_member(const plan& run, node_id id) {
  if (run.program || run.split) return actor_kind::program_part;
  if (run.search)
    return id.value < run.graph->nodes() ? actor_kind::particle : actor_kind::coordinator;
  return id.value < run.graph->nodes() ? actor_kind::node : actor_kind::aggregator;
}

/// The signal that stops a run also ends its external programs, and that is no crash.
bool ends_with_run(const plan& run) {
  return run.external && run.external->is_stopped();
}

}  // namespace

supervisor_actor::supervisor_actor(caf::actor_config& config, std::shared_ptr<const wiring> wires,
                                   std::function<void()> on_spawned, crash_callback on_crash)
    : supervisor_handle::base(config),
      wires_(std::move(wires)),
      policy_(wires_->shared->options.supervision),
      on_spawned_(std::move(on_spawned)),
      on_crash_(std::move(on_crash)) {
  set_down_handler([this](const caf::down_msg& what) { crashed(what); });
}

supervisor_actor::behavior_type supervisor_actor::make_behavior() {
  return {
      [this](spawn_swarm) {
        spawn_all(0);
        if (on_spawned_) on_spawned_();
      },
      [this](start_swarm how) {
        if (how.new_term) replace_root();
        place_aggregators();
        start(how.late);
      },
  };
}

void supervisor_actor::spawn_all(std::size_t incarnation) {
  const auto members = static_cast<std::uint32_t>(wires_->shared->graph->members());
  for (std::uint32_t i = 0; i < members; ++i) {
    const node_id id{i};
    if (wires_->owner->is_ending()) return;
    if (!wires_->shared->lives_here(id)) continue;
    if (const auto before = wires_->members->find(id)) {
      send_exit(before, caf::exit_reason::user_shutdown);
    }
    extend_heap_before(i);
    wires_->members->replace(id, spawn_member(id, incarnation));
  }
}

void supervisor_actor::replace_root() {
  const auto& shared = *wires_->shared;
  for (std::uint32_t i = 0; i < shared.graph->members(); ++i) {
    if (!shared.home->moves_with_root({i})) continue;
    if (const auto before = wires_->members->find({i}))
      send_exit(before, caf::exit_reason::user_shutdown);
    wires_->members->replace({i}, shared.lives_here({i}) ? spawn_member({i}, 0) : member_handle());
  }
}

void supervisor_actor::place_aggregators() {
  const auto& shared = *wires_->shared;
  if (!shared.home || shared.program || shared.split) return;
  for (auto i = static_cast<std::uint32_t>(shared.graph->nodes()); i < shared.graph->members();
       ++i) {
    if (!shared.home->has_movable_aggregators(shared.home->first_host_of({i}))) continue;
    const auto before = wires_->members->find({i});
    if (static_cast<bool>(before) == shared.lives_here({i})) continue;
    if (before) send_exit(before, caf::exit_reason::user_shutdown);
    wires_->members->replace({i}, before ? member_handle() : spawn_member({i}, 0));
    shared.home->note_move();
  }
}

void supervisor_actor::start(bool late) {
  // Whoever comes late and has no state to go on from is like one that has lost it.
  if (late && !wires_->shared->resumed) spawn_all(1);
  const auto members = static_cast<std::uint32_t>(wires_->shared->graph->members());
  for (std::uint32_t i = 0; i < members; ++i) {
    if (const auto handle = wires_->members->find(node_id{i})) send(handle, wake_up{});
  }
}

/// A member whose strategy or rule cannot even be made is gone: null. The factories are the user's,
/// so they may throw.
member_handle supervisor_actor::spawn_member(node_id id, std::size_t incarnation) try {
  member_handle handle;
  const auto& shared = wires_->shared;
  auto& owner = *wires_->owner;
  const child_spec spec{kind_of_member(*shared, id), on_failure::restart,
                        actor_start::with_first_message};
  if (spec.kind == actor_kind::program_part) {
    program_core core(shared->split ? shared->split->make_member(id, shared, incarnation)
                                    : shared->program->make_member(id, shared, incarnation));
    handle = spawn_actor<part_actor>(owner, spec, std::move(core), id, wires_);
  } else if (shared->search) {
    program_core core(shared->search->make_member(id, shared, incarnation));
    handle = spawn_actor<part_actor>(owner, spec, std::move(core), id, wires_);
  } else if (spec.kind == actor_kind::aggregator) {
    handle = spawn_actor<aggregator_actor>(owner, spec, aggregator(id, shared), id, wires_);
  } else if (shared->graph->parent(id)) {
    handle = spawn_actor<leaf_actor>(owner, spec, leaf(id, shared, incarnation), id, wires_);
  } else {
    handle =
        spawn_actor<node_actor>(owner, spec, actors::node(id, shared, incarnation), id, wires_);
  }
  monitor(handle);
  return handle;
} catch (const std::exception& e) {
  if (ends_with_run(*wires_->shared)) return {};
  if (wires_->conspiracy) send(wires_->conspiracy, member_lost{id});
  send(wires_->monitor, member_gone{id, optimizers::failure_text(e)});
  return {};
}

void supervisor_actor::crashed(const caf::down_msg& what) {
  if (!what.reason || what.reason == caf::exit_reason::user_shutdown) return;
  if (ends_with_run(*wires_->shared)) return;
  // A member that has lost its state must not go on, or be saved, because its device has failed.
  if (const auto& device = wires_->shared->device) device->model().throw_if_failed();
  const auto members = static_cast<std::uint32_t>(wires_->shared->graph->members());
  for (std::uint32_t i = 0; i < members; ++i) {
    const node_id id{i};
    const auto handle = wires_->members->find(id);
    if (!handle || handle.address() != what.source) continue;
    const auto why = error_text(system(), what.reason);
    if (wires_->conspiracy) send(wires_->conspiracy, member_lost{id});
    if (policy_.crashed(id, clock().now())) {
      if (on_crash_) on_crash_(id, why);
      wires_->shared->counters->restarts.fetch_add(1, std::memory_order_relaxed);
      count_event(kind_of_member(*wires_->shared, id), actor_event::restarted);
      const auto next = spawn_member(id, policy_.crashes(id));
      wires_->members->replace(id, next);
      if (next) send(next, wake_up{});
    } else {
      send(wires_->monitor, member_gone{id, why});
    }
    return;
  }
}

}  // namespace starling::actors
