
#include <algorithm>
#include <utility>

#include "actors/core/reports/search_run.hpp"
#include "actors/edge/gateway/gateway_driver.hpp"
#include "actors/simulator/hosts/simulated_members.hpp"
#include "actors/simulator/hosts/simulated_process.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::actors {

using messages::node_id;

template <class Step>
void simulated_members::step(node_id id, const Step& run) {
  const auto found = members_.find(id);
  if (found == members_.end() || !found->second.core) return;
  auto& member = found->second;
  recorder_->at_host(plan_->home->here());
  effects todo;
  try {
    std::visit([&](auto& core) { run(core, member, todo); }, *member.core);
  } catch (const std::exception& problem) {
    return crashed(id, problem);
  }
  recorder_->on_step(id, todo, process_->now().time_since_epoch());
  for (auto& report : todo.reports) {
    process_->schedule(process_->now(),
                       [this, report = std::move(report)] { process_->report(report); });
  }
  for (const auto& range : todo.sent_ahead)
    process_->to_courier(plan_->home->host_of(range.to), range);
  for (const auto& outgoing : todo.letters) send(outgoing);
  if (todo.again) process_->schedule(process_->now(), [this, id] { wake(id); });
  const auto next = std::visit([](const auto& core) { return core.next_deadline(); }, *member.core);
  if (!next || (member.armed && *member.armed <= *next)) return;
  member.armed = next;
  process_->schedule(*next, [this, id] { wake(id); });
}

simulated_members::simulated_members(std::shared_ptr<const plan> shared, simulated_process& process,
                                     history_recorder& recorder)
    : plan_(std::move(shared)),
      process_(&process),
      recorder_(&recorder),
      restarts_(plan_->options.supervision) {
  for (std::uint32_t i = 0; i < plan_->graph->members(); ++i) {
    if (plan_->lives_here({i})) spawn({i}, 0);
  }
  if (plan_->boards) connect_boards();
}

simulated_members::~simulated_members() {
  if (plan_->boards) plan_->boards->disconnect();
}

void simulated_members::connect_boards() {
  const auto boards = gateway_of(*plan_);
  const auto soon = [this](std::function<void()> action) {
    process_->schedule(process_->now(), std::move(action));
  };
  boards->connect({.send =
                       [this, soon](std::size_t channel, const board_order& order) {
                         soon([this, channel, order] { serve_channel(channel, &order); });
                       },
                   .wake = [this, soon](node_id node) { soon([this, node] { wake(node); }); },
                   .stop_run = [this] { process_->interrupt(); }});
  for (std::size_t channel = 0; channel < boards->channels().size(); ++channel)
    soon([this, channel] { serve_channel(channel, nullptr); });
}

void simulated_members::serve_channel(std::size_t channel, const board_order* order) {
  const auto now = process_->now();
  std::erase_if(channel_timers_,
                [&](const auto& timer) { return timer.first == channel && timer.second <= now; });
  const auto next = gateway_of(*plan_)->serve(channel, order, now - plan_->start);
  if (!next) return;
  const auto due = std::max(now, plan_->start + *next);
  const auto armed = channel_timers_.find(channel);
  if (armed != channel_timers_.end() && armed->second <= due) return;
  channel_timers_[channel] = due;
  process_->schedule(due, [this, channel] { serve_channel(channel, nullptr); });
}

void simulated_members::spawn(node_id id, std::size_t incarnation) {
  auto& member = members_[id] = {};
  if (plan_->split) {
    member.core = std::make_unique<member_core>(
        program_core(plan_->split->make_member(id, plan_, incarnation)));
  } else if (plan_->search) {
    member.core = std::make_unique<member_core>(
        program_core(plan_->search->make_member(id, plan_, incarnation)));
  } else if (id.value >= plan_->graph->nodes()) {
    member.core = std::make_unique<member_core>(aggregator(id, plan_));
  } else if (plan_->graph->parent(id)) {
    member.core = std::make_unique<member_core>(leaf(id, plan_, incarnation));
  } else {
    member.core = std::make_unique<member_core>(node(id, plan_, incarnation));
  }
}

void simulated_members::wake_all(bool late, bool new_term) {
  for (std::uint32_t i = 0; i < plan_->graph->members(); ++i) {
    const bool has_moved = i >= plan_->graph->nodes() &&
                           members_.contains({i}) != plan_->lives_here({i}) &&
                           plan_->home->has_movable_aggregators(plan_->home->first_host_of({i}));
    if (has_moved) plan_->home->note_move();
    if (!has_moved && !(late && !plan_->resumed) &&
        !(new_term && plan_->home->moves_with_root({i})))
      continue;
    members_.erase({i});
    if (!plan_->lives_here({i})) continue;
    spawn({i}, 1);
    recorder_->at_host(plan_->home->here());
    recorder_->record(run_history::restarted{{i}});
  }
  for (const auto& entry : members_)
    process_->schedule(process_->now(), [this, id = entry.first] { wake(id); });
}

void simulated_members::wake(node_id id) {
  step(id, [this](auto& core, local_member& member, effects& out) {
    if (member.armed && *member.armed <= process_->now()) member.armed.reset();
    if (std::exchange(member.started, true)) {
      core.wake(process_->now(), out);
    } else {
      core.start(process_->now(), out);
    }
  });
}

void simulated_members::deliver(const messages::letter& message) {
  step(message.to, [&](auto& core, local_member& member, effects& out) {
    recorder_->on_receive(message);
    if (!member.started && plan_->graph->parent(message.to) == message.from) {
      member.started = true;
      core.start(process_->now(), out);
    }
    core.hear(message, process_->now(), out);
  });
}

void simulated_members::crashed(node_id id, const std::exception& problem) {
  recorder_->on_crash(id, problem);
  if (!restarts_.crashed(id, process_->now())) {
    members_[id] = {};
    return process_->report_gone(id, problem.what());
  }
  spawn(id, restarts_.crashes(id));
  process_->schedule(process_->now(), [this, id] { wake(id); });
}

void simulated_members::send(const effects::outgoing& outgoing) {
  const auto& message = outgoing.what;
  const auto& options = plan_->options;
  std::vector<messages::duration> delays(1);
  if (transports::emulates(options.emulate)) {
    const auto slot = outgoing.slot % std::max<std::size_t>(1, plan_->graph->links(message.from));
    const auto seed = messages::substream(options.seed, "link", message.from.value, slot);
    auto& link =
        members_[message.from].links.try_emplace(slot, options.emulate, seed).first->second;
    members_[message.from].transfers[slot].carry(link, message, {messages::encoded_size(message)},
                                                 process_->now() - plan_->start,
                                                 plan_->emulated_work.get(), delays);
  }
  for (const auto delay : delays) {
    process_->schedule(process_->now() + delay, [this, message] {
      if (plan_->lives_here(message.to)) return deliver(message);
      process_->to_courier(plan_->home->host_of(message.to), message);
    });
  }
}

}  // namespace starling::actors
