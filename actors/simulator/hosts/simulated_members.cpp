// The members of a simulated process: what `member_actor`, `link_actor` and `supervisor_actor` do.

#include <algorithm>
#include <utility>

#include "actors/simulator/hosts/simulated_process.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::actors {

using messages::node_id;

template <class Step>
void simulated_process::step(node_id id, const Step& run) {
  auto& member = members_.at(id);
  if (!member.core) return;
  effects todo;
  try {
    std::visit([&](auto& core) { run(core, member, todo); }, *member.core);
  } catch (const std::exception& problem) {
    return crashed(id, problem);
  }
  recorder_->on_step(id, todo, now().time_since_epoch());
  for (auto& report : todo.reports) {
    schedule(now(), [this, report = std::move(report)] { publish(progress_.add(report, now())); });
  }
  for (const auto& outgoing : todo.letters) send(outgoing);
  if (todo.again) schedule(now(), [this, id] { wake(id); });
  const auto next = std::visit([](const auto& core) { return core.next_deadline(); }, *member.core);
  if (!next || (member.armed && *member.armed <= *next)) return;
  member.armed = next;
  schedule(*next, [this, id] { wake(id); });
}

void simulated_process::spawn_all(std::size_t incarnation) {
  for (std::uint32_t i = 0; i < plan_->graph->members(); ++i) {
    if (plan_->lives_here({i})) spawn({i}, incarnation);
  }
}

void simulated_process::spawn(node_id id, std::size_t incarnation) {
  auto& member = members_[id] = {};
  if (id.value >= plan_->graph->nodes()) {
    member.core = std::make_unique<member_core>(aggregator(id, plan_));
  } else if (plan_->graph->parent(id)) {
    member.core = std::make_unique<member_core>(leaf(id, plan_, incarnation));
  } else {
    member.core = std::make_unique<member_core>(node(id, plan_, incarnation));
  }
}

void simulated_process::wake_all() {
  for (const auto& entry : members_) schedule(now(), [this, id = entry.first] { wake(id); });
}

void simulated_process::wake(node_id id) {
  step(id, [this](auto& core, local_member& member, effects& out) {
    if (member.armed && *member.armed <= now()) member.armed.reset();
    if (std::exchange(member.started, true)) {
      core.wake(now(), out);
    } else {
      core.start(now(), out);
    }
  });
}

void simulated_process::deliver(const messages::letter& message) {
  step(message.to, [&](auto& core, local_member& member, effects& out) {
    recorder_->on_receive(message);
    if (!member.started && plan_->graph->parent(message.to) == message.from) {
      member.started = true;
      core.start(now(), out);
    }
    core.hear(message, now(), out);
  });
}

void simulated_process::crashed(node_id id, const std::exception& problem) {
  recorder_->on_crash(id, problem);
  if (!restarts_.crashed(id, now())) {
    members_[id] = {};
    return publish(progress_.gone(id, problem.what(), now()));
  }
  spawn(id, restarts_.crashes(id));
  schedule(now(), [this, id] { wake(id); });
}

void simulated_process::send(const effects::outgoing& outgoing) {
  const auto& message = outgoing.what;
  const auto& options = plan_->options;
  std::vector<messages::duration> delays(1);
  if (transports::emulates(options.emulate)) {
    const auto slot = outgoing.slot % std::max<std::size_t>(1, plan_->graph->links(message.from));
    const auto seed = messages::substream(options.seed, "link", message.from.value, slot);
    auto& link =
        members_[message.from].links.try_emplace(slot, options.emulate, seed).first->second;
    link.carry({message.from, message.to, {messages::encoded_size(message)}}, now() - plan_->start,
               delays);
  }
  for (const auto delay : delays) {
    schedule(now() + delay, [this, message] {
      if (plan_->lives_here(message.to)) return deliver(message);
      environment_->send(host_, plan_->home->host_of(message.to), message);
    });
  }
}

}  // namespace starling::actors
