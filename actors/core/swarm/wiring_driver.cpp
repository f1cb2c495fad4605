#include "actors/core/swarm/wiring_driver.hpp"

#include <algorithm>

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include "actors/core/link/link_actor.hpp"
#include "actors/core/node/member_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "messages/types/random.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

namespace {

transports::link_factory emulated_links(const swarm_options& options) {
  if (!transports::emulates(options.emulate)) return nullptr;
  return [traits = options.emulate, seed = options.seed](messages::node_id from, std::size_t slot) {
    return std::make_unique<transports::emulated_link>(
        traits, messages::substream(seed, "link", from.value, slot));
  };
}

/// Null for null.
supervised<node_actor>* as_node(const member_handle& member) {
  // NOLINTNEXTLINE(*-static-cast-downcast): all members are nodes
  return static_cast<supervised<node_actor>*>(member ? caf::actor_cast<caf::abstract_actor*>(member)
                                                     : nullptr);
}

/// It reads the node's pointers, so only the thread that runs the node may call it.
void prefetch_node_state(const caf::resumable& receiver) {
  // NOLINTNEXTLINE(*-static-cast-downcast): all members are nodes
  static_cast<const node_actor&>(receiver).core().prefetch();
}

direct_receivers nodes_as_receivers() {
  return {[](const member_handle& member) {
            if (!member) return;
            __builtin_prefetch(caf::actor_cast<caf::actor_control_block*>(member), 1);
            as_node(member)->prefetch();
          },
          [](const member_handle& member, const messages::letter& what, caf::execution_unit& unit) {
            auto* node = as_node(member);
            return node->handle_if_idle(unit, [&] {
              prefetch_node_state(*node);
              node->hear(what);
            });
          }};
}

/// Links that only hand on, a few for all members.
void spawn_direct_links(caf::actor_system& system, const std::shared_ptr<wiring>& wires) {
  const auto& run = *wires->shared;
  // A link's receivers then work one after the other, so each thread needs several busy links.
  const std::size_t enough = 4 * system.scheduler().num_workers();
  const auto count = std::min(std::max<std::size_t>(64, enough), run.graph->members());
  const bool are_plain_peers = run.graph->aggregators() == 0 && !run.program && !run.split &&
                               !run.external && run.agents.empty() &&
                               run.options.rounds.mode != round_mode::asynchronous;
  if (wires->batches && are_plain_peers && !run.home && !run.live.pool &&
      run.graph->nodes() >= enough * message_batches::receivers_in_a_row) {
    wires->batches->links_resume_receivers = true;
    wires->batches->prefetch_receiver = prefetch_node_state;
    wires->batches->receivers = nodes_as_receivers();
  }
  for (std::size_t i = 0; i < count; ++i) {
    auto* batched = wires->batches ? &wires->batches->links.emplace_back() : nullptr;
    const auto link = spawn_link(wires, nullptr, batched != nullptr ? &batched->letters : nullptr);
    if (batched != nullptr) batched->actor = link;
    wires->direct_links.emplace_back(link);
  }
}

}  // namespace

std::shared_ptr<wiring> make_wiring(actor_owner& owner, const std::shared_ptr<const plan>& shared,
                                    const run_settings& settings) {
  auto wires = std::make_shared<wiring>();
  wires->shared = shared;
  wires->owner = owner.shared_from_this();
  wires->members = std::make_shared<directory>(shared->graph->members());
  wires->links = settings.links ? settings.links : emulated_links(shared->options);
  if (!settings.virtual_time) wires->batches = std::make_shared<message_batches>();
  if (!wires->links) spawn_direct_links(owner.system(), wires);
  return wires;
}

void take_down(const wiring& wires) {
  wires.owner->ask_to_end();
  wires.owner->wait_for_actors();
  static_cast<void>(wires.members->release());
  auto* scheduler =
      dynamic_cast<caf::scheduler::test_coordinator*>(&wires.owner->system().scheduler());
  while (scheduler != nullptr && scheduler->clock().has_pending_timeout()) {
    scheduler->trigger_timeout();
    scheduler->run();
  }
}

}  // namespace starling::actors
