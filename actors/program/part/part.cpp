#include "actors/program/part/part.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <utility>

#include "actors/program/part/part_state.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::programs {

namespace {

using std::chrono::milliseconds;

constexpr std::int64_t receive_deadline_default_ms = 600'000;
/// Ten years. Longer times could overflow the clock.
constexpr std::int64_t part_time_max_ms = 315'360'000'000;

milliseconds deadline_of_receive(const node& exchange) {
  const auto given = integer_of(exchange, "deadline_ms");
  return milliseconds(given > 0 ? std::min(given, part_time_max_ms) : receive_deadline_default_ms);
}

/// Visits the steps that have not run in a block and in its running bodies.
template <class Visit>
void for_each_waiting(const part_state& state, std::size_t block, const Visit& visit) {
  for (const auto position : state.plan.blocks[block].steps) {
    const auto& own = state.steps[position];
    if (own.done) continue;
    visit(position);
    if (own.active != 0)
      for_each_waiting(state, state.plan.steps[position].bodies[own.active - 1U], visit);
  }
}

std::string overdue_text(const part_state& state, std::size_t position) {
  const auto& exchange = *state.plan.steps[position].source;
  const auto& names = texts_of(exchange, "names");
  const auto& own = state.steps[position];
  const auto arrived = own.inbox.find(own.counter);
  std::vector<std::string> absent{text_of(exchange, "from")};
  if (absent[0] == all_sites) {
    absent.clear();
    for (std::size_t site = 0; site < state.directory.peers.sites.size(); ++site) {
      std::size_t index = 0;
      while (arrived != own.inbox.end() &&
             arrived->second.contains(site * bundle_values_max + index) && index < names.size()) {
        ++index;
      }
      if (index < names.size()) absent.push_back(state.directory.peers.sites[site].name);
    }
  }
  std::ostringstream text;
  text << messages::listed(names) << " did not arrive from " << messages::listed(absent)
       << " within " << std::chrono::duration<double>(deadline_of_receive(exchange)).count()
       << " s";
  return messages::printable(text.str());
}

/// Runs `work`, and turns what it throws into the part's failure.
template <class Work>
void run_guarded(part_state& state, const Work& work) {
  try {
    work();
  } catch (const part_stopped& stopped) {
    state.failure = {stopped.kind, stopped.what(),
                     stopped.public_message.empty() ? stopped.what() : stopped.public_message};
    if (stopped.is_small_cell) state.failure->why = {run_cause::small_cell};
  } catch (const std::exception& error) {
    state.failure = {part_failure::reason::computation,
                     "a protocol has failed: " + messages::printable(error.what()),
                     "a protocol has failed"};
  }
}

}  // namespace

double part_state::numbers_max() const {
  double numbers = 0;
  for (const auto& each : parts) numbers += each.leaves.numbers({rows, sites()});
  return numbers;
}

std::optional<std::string> part_state::excess_cost() const {
  part_cost total;
  const axis_sizes axes{rows, sites()};
  for (const auto& each : parts) {
    const auto cost = cost_of(each, axes);
    total.bytes += cost.bytes;
    total.operations += cost.operations;
  }
  for (const auto& step : plan.steps) {
    const auto& source = *step.source;
    if (!is_starling(source, "Queue") && !is_starling(source, "Emit")) continue;
    const auto copies = source.operation == "Queue"
                            ? static_cast<double>(integer_of(source, "count"))
                            : std::min(step.times, double{part::poll_nodes_max});
    total.bytes += 8 * copies * number_count(*plan.entries[step.inputs[0]].type, axes);
  }
  std::ostringstream text;
  text.precision(3);
  if (!(total.bytes <= policy.memory_bytes_max)) {
    text << "the program may need " << total.bytes / 1e9 << " GB of memory; the policy allows "
         << policy.memory_bytes_max / 1e9 << " GB";
  } else if (!(total.operations <= policy.operations_max)) {
    text << "the program may take " << total.operations << " operations; the policy allows "
         << policy.operations_max;
  } else {
    return std::nullopt;
  }
  return text.str();
}

void part_state::run_ready_steps() {
  for (const auto& entry : protocols) entry.second->wake(messages::time_point(scope.now));
  flush_protocols();
  bool complete = false;
  for (auto before = progress - 1; before != progress && !complete && !more;) {
    before = progress;
    complete = true;
    for (const auto root : plan.roots) complete = advance(root) && complete;
    if (before != progress) last_progress = scope.now;
  }
  if (more || (!complete && !scope.stopped)) return check_deadlines();
  finished = true;
  if (!scope.stopped || stop_received) return;
  for (const auto peer : directory.others()) dispatch({.to = peer, .kind = message_kind::stop});
}

void part_state::check_deadlines() {
  const messages::duration limit =
      std::min(policy.duration_max, std::chrono::seconds(part_time_max_ms / 1000));
  if (scope.now >= limit) {
    throw part_stopped(part_failure::reason::limit,
                       "the run has taken the " + std::to_string(policy.duration_max.count()) +
                           " s that the policy allows");
  }
  auto next = more ? scope.now : limit;
  const auto visit = [&](std::size_t position) {
    if (steps[position].control)
      next = std::min(next, steps[position].control->due().value_or(next));
    if (plan.steps[position].kind != part_plan::action::receive) return;
    const auto due = last_progress + deadline_of_receive(*plan.steps[position].source);
    if (scope.now >= due && !more) {
      throw part_stopped(part_failure::reason::deadline, overdue_text(*this, position));
    }
    next = std::min(next, due);
  };
  for (const auto root : plan.roots) for_each_waiting(*this, root, visit);
  for (const auto& entry : components) {
    if (const auto due = entry.second->next_deadline())
      next = std::min(next, due->time_since_epoch());
  }
  wake_at = next;
}

part::part(std::unique_ptr<part_state> state) : state_(std::move(state)) {}
part::part(part&&) noexcept = default;
part& part::operator=(part&&) noexcept = default;
part::~part() = default;

std::size_t part::receive(part_message message) {
  std::size_t rejected = 0;
  if (state_->failure) return rejected;
  run_guarded(*state_, [&] {
    rejected = state_->accept(std::move(message));
    state_->flush_protocols();
  });
  return rejected;
}

bool part::post(const std::string& event, tensor value) {
  bool is_known = false;
  for (const auto& step : state_->plan.steps) {
    if (!is_starling(*step.source, "Event") || text_of(*step.source, "name") != event) continue;
    if (!conforms(value, *state_->plan.entries[step.outputs[0]].type, state_->sites()))
      return false;
    is_known = true;
  }
  if (!is_known || state_->scope.events[event].size() >= control_scope::events_max) return false;
  state_->scope.events[event].push_back(std::move(value));
  return true;
}

std::map<std::string, tensor_type> part::awaited_events() const {
  std::map<std::string, tensor_type> events;
  const auto visit = [&](std::size_t position) {
    const auto& source = *state_->plan.steps[position].source;
    if (!is_starling(source, "Event") || state_->finished || state_->more) return;
    auto& type = events[text_of(source, "name")] = declared_results(source)[0];
    std::ranges::replace(type.shape, sites_axis, state_->sites());
  };
  for (const auto root : state_->plan.roots) for_each_waiting(*state_, root, visit);
  return events;
}

bool part::post_from(const event_source& source, const std::string& place) {
  bool posted = false;
  for (const auto& [name, type] : awaited_events()) {
    auto value = source(place, name, type);
    if (!value) continue;
    posted = post(name, *std::move(value));
    if (!posted)
      throw std::invalid_argument("the event " + name + " needs a value of the type " +
                                  to_string(type));
  }
  return posted;
}

part_effects part::poll(messages::time_point now) {
  auto& state = *state_;
  if (!state.origin) state.origin = now - state.scope.now;
  state.scope.now = std::max(state.scope.now, now - *state.origin);
  state.nodes_left = poll_nodes_max;
  state.more = false;
  state.wake_at.reset();
  if (!state.failure && !state.finished) run_guarded(state, [&] { state.run_ready_steps(); });
  part_effects effects{.nodes = poll_nodes_max - state.nodes_left, .failure = state.failure};
  state.counters.nodes += effects.nodes;
  for (auto& each : std::exchange(state.scope.emitted, {})) {
    effects.emitted.push_back({std::move(each.first), std::move(each.second)});
  }
  if (state.failure) return effects;
  effects.messages = std::exchange(state.outgoing, {});
  effects.more = state.more;
  effects.finished = state.finished;
  return effects;
}

std::optional<messages::time_point> part::next_deadline() const {
  if (!state_->wake_at || !state_->origin) return std::nullopt;
  return *state_->origin + *state_->wake_at;
}

const std::map<std::string, tensor>& part::outputs() const {
  return state_->outputs;
}

std::map<std::string, disclosure> part::disclosures() const {
  std::map<std::string, disclosure> all;
  for (const auto& each : state_->parts) all[each.place] = each.leaves;
  return all;
}

double part::numbers_max() const {
  return state_->numbers_max();
}

const std::map<std::string, table_summary>& part::tables() const {
  return state_->tables;
}

const part_counters& part::counters() const {
  return state_->counters;
}

const std::map<std::string, std::int64_t>& part::counts() const {
  return state_->scope.counts;
}

const std::vector<std::string>& part::withdrawals() const {
  return state_->withdrawal_texts;
}

std::size_t part::total_cell() const {
  return state_->total_cell;
}

const std::optional<part_failure>& part::failure() const {
  return state_->failure;
}

}  // namespace starling::programs
