#include "actors/core/swarm/wiring_driver.hpp"

#include <algorithm>

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/core/link/link_actor.hpp"
#include "actors/core/node/member_actor.hpp"
#include "actors/core/plan/worker_pool_actor.hpp"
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
    wires->batches->prefetch_receiver = [](const caf::resumable& receiver) {
      // NOLINTNEXTLINE(*-static-cast-downcast): all members are nodes
      static_cast<const node_actor&>(receiver).core().prefetch();
    };
  }
  for (std::size_t i = 0; i < count; ++i) {
    auto* batched = wires->batches ? &wires->batches->links.emplace_back() : nullptr;
    const auto link = spawn_on<link_actor>(system, wires->shared->live.pool, nullptr, wires,
                                           batched != nullptr ? &batched->letters : nullptr);
    if (batched != nullptr) batched->actor = link;
    wires->direct_links.emplace_back(link);
  }
}

}  // namespace

std::shared_ptr<wiring> make_wiring(caf::actor_system& system,
                                    const std::shared_ptr<const plan>& shared,
                                    const run_settings& settings) {
  auto wires = std::make_shared<wiring>();
  wires->shared = shared;
  wires->members = std::make_shared<directory>(shared->graph->members());
  wires->links = settings.links ? settings.links : emulated_links(shared->options);
  if (!settings.virtual_time) wires->batches = std::make_shared<message_batches>();
  if (!wires->links) spawn_direct_links(system, wires);
  return wires;
}

void take_down(caf::actor_system& system, const wiring& wires, const supervisor_handle& supervisor,
               bool virtual_time) {
  caf::anon_send_exit(supervisor, caf::exit_reason::user_shutdown);
  if (!virtual_time) {
    // The supervisor may still be making a member, which it then enters in the directory.
    for (std::uint32_t i = 0; i < wires.shared->graph->members(); ++i) {
      caf::anon_send_exit(wires.members->find({i}), caf::exit_reason::user_shutdown);
    }
    caf::scoped_actor(system)->wait_for(supervisor);
  }
  const auto members = wires.members->release();
  for (const auto& member : members) {
    caf::anon_send_exit(member, caf::exit_reason::user_shutdown);
  }
  for (const auto& link : wires.direct_links) {
    caf::anon_send_exit(link, caf::exit_reason::user_shutdown);
  }
  if (wires.conspiracy) caf::anon_send_exit(wires.conspiracy, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(wires.monitor, caf::exit_reason::user_shutdown);
  // A system of the run's own waits for them when it ends, which is after the result is read.
  const bool members_write_results = wires.shared->books || wires.shared->personal;
  if (wires.shared->live.pool || (members_write_results && !virtual_time)) {
    const caf::scoped_actor self(system);
    for (const auto& member : members) self->wait_for(member);
    for (const auto& link : wires.direct_links) self->wait_for(link);
    self->wait_for(wires.conspiracy);
  }
  if (!virtual_time) {  // it calls what its owner will not have for much longer
    caf::scoped_actor(system)->wait_for(wires.monitor);
    return;
  }
  auto& scheduler = dynamic_cast<caf::scheduler::test_coordinator&>(system.scheduler());
  scheduler.run();
  while (scheduler.clock().has_pending_timeout()) {
    scheduler.trigger_timeout();
    scheduler.run();
  }
}

}  // namespace starling::actors
