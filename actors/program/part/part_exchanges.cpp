// What a part sends and receives.

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/program/part/part_state.hpp"
#include "actors/program/roles/saved_values.hpp"

namespace starling::programs {

namespace {

message_kind kind_of_exchange(const node& exchange) {
  for (const auto kind : {message_kind::broadcast, message_kind::sum, message_kind::combine}) {
    if (text_of(exchange, "kind") == to_string(kind)) return kind;
  }
  return message_kind::send;
}

/// Whether the node is a send from or to all sites, whose value has an entry for each.
bool has_entry_per_site(const node& exchange, const char* other_end) {
  return kind_of_exchange(exchange) == message_kind::send &&
         text_of(exchange, other_end) == all_sites;
}

tensor entry_for_site(const tensor& stacked, std::size_t site, std::size_t sites) {
  if (stacked.shape.empty() || static_cast<std::size_t>(stacked.shape[0]) != sites) {
    throw std::runtime_error("the value has no entry for each site");
  }
  auto entry = make_tensor(stacked.element(), {stacked.shape.begin() + 1, stacked.shape.end()}, {});
  const auto width = stacked.size() / sites;
  append_numbers(entry, stacked, site * width, width);
  return entry;
}

/// Adds or stacks the values at `index` of all senders, in the order of the senders.
tensor gather_arrivals(const node& exchange, const part_state::arrivals& arrived, std::size_t index,
                       std::size_t senders) {
  auto total = arrived.at(index);
  const bool stacks = has_entry_per_site(exchange, "from");
  for (std::size_t sender = 1; sender < senders; ++sender) {
    const auto& next = arrived.at(sender * bundle_values_max + index);
    if (next.shape != total.shape) throw std::runtime_error("the sites' values differ in shape");
    if (stacks) {
      append_numbers(total, next, 0, next.size());
      continue;
    }
    for (std::size_t i = 0; i < next.doubles.size(); ++i) total.doubles[i] += next.doubles[i];
    for (std::size_t i = 0; i < next.wholes.size(); ++i) {
      if (__builtin_add_overflow(total.wholes[i], next.wholes[i], &total.wholes[i])) {
        throw std::runtime_error("the sum overflows int64");
      }
    }
  }
  if (stacks) total.shape.insert(total.shape.begin(), static_cast<std::int64_t>(senders));
  return total;
}

}  // namespace

double inbox_bytes_of(const tensor& waiting) {
  return memory_bytes(waiting) + 512;
}

std::vector<messages::node_id> part_state::peers_at(const std::string& place) const {
  if (place == centre) return {directory.peers.centre};
  std::vector<messages::node_id> peers;
  for (const auto& site : directory.peers.sites) {
    if (place == all_sites || place == site.name) peers.push_back(site.peer);
  }
  return peers;
}

void part_state::count_sent(std::size_t numbers) {
  if (has_budget && static_cast<double>(counters.numbers_sent + numbers) > policy.budget) {
    throw part_stopped(part_failure::reason::policy,
                       "the run would send more numbers than the budget of the site's policy");
  }
  counters.numbers_sent += numbers;
}

void part_state::dispatch(part_message message) {
  message.from = directory.me;
  ++counters.messages_sent;
  if (message.to == directory.me) {
    accept(std::move(message));
  } else {
    outgoing.push_back(std::move(message));
  }
}

void part_state::flush_protocols() {
  for (const auto& [slot, protocol] : protocols) {
    for (auto& sent : protocol->take_outgoing()) {
      const auto& peers = directory.peers;
      if ((sent.peer != peers.centre && !peers.site_of(sent.peer)) ||
          sent.name.size() > name_bytes_max || sent.value.shape.size() > rank_max ||
          !conforms(sent.value, {sent.value.element(), sent.value.shape}, sites())) {
        throw std::runtime_error("a protocol has sent an invalid message, or to an unknown peer");
      }
      count_sent(sent.value.size());
      spend(1'000 + memory_bytes(sent.value));
      part_message message{.to = sent.peer, .kind = message_kind::protocol, .slot = slot};
      message.values.push_back({std::move(sent.name), std::move(sent.value)});
      dispatch(std::move(message));
    }
  }
}

void part_state::transmit(const part_plan::step& step, const step_state& state) {
  const auto& exchange = *step.source;
  std::size_t numbers = 0;
  for (const auto position : step.inputs) numbers += read(position)->size();
  count_sent(numbers);
  const auto receivers_of_it = peers_at(text_of(exchange, "to"));
  const auto& names = texts_of(exchange, "names");
  for (std::size_t site = 0; site < receivers_of_it.size(); ++site) {
    part_message message{.to = receivers_of_it[site],
                         .kind = kind_of_exchange(exchange),
                         .exchange = static_cast<std::uint64_t>(integer_of(exchange, "exchange")),
                         .iteration = state.counter};
    for (std::size_t i = 0; i < names.size(); ++i) {
      const auto& sent = *read(step.inputs[i]);
      if (has_withdrawn(names[i])) {
        message.values.push_back(
            {names[i], make_tensor(sent.element(), sent.shape, std::vector<double>(sent.size()))});
        continue;
      }
      message.values.push_back({names[i], has_entry_per_site(exchange, "to")
                                              ? entry_for_site(sent, site, receivers_of_it.size())
                                              : sent});
    }
    if (total_cell > 0) message.cells = take_cells(exchange);
    dispatch(std::move(message));
  }
}

bool part_state::fits(const part_plan::step& step, std::size_t index, const tensor& given) const {
  if (kind_of_exchange(*step.source) == message_kind::combine && index == 1) {
    if (!given.shape.empty() || given.size() != 1) return false;
    const double samples = values_of(given)[0];
    return std::isfinite(samples) && samples >= 0;
  }
  if (index >= step.outputs.size()) return false;
  auto type = *plan.entries[step.outputs[index]].type;
  if (has_entry_per_site(*step.source, "from") && !type.shape.empty()) {
    type.shape.erase(type.shape.begin());
  }
  return conforms(given, type, sites());
}

std::size_t part_state::accept(part_message message) {
  const auto count = std::max<std::size_t>(message.values.size(), 1);
  const auto& peers = directory.peers;
  auto rejected = count;
  if (message.to != directory.me || count > bundle_values_max ||
      (message.from != peers.centre && !peers.site_of(message.from))) {
    // It is of another run.
  } else if (message.kind == message_kind::stop) {
    if (message.from == peers.centre) {
      stop_received = scope.stopped = true;
      rejected = 0;
    }
  } else if (message.kind == message_kind::withdrawal) {
    if (accept_withdrawal(message)) rejected = 0;
  } else if (message.kind == message_kind::protocol) {
    const auto protocol = protocols.find(message.slot);
    for (auto& each : message.values) {
      if (protocol != protocols.end() &&
          protocol->second->receive(
              {message.from, std::move(each.name), std::move(each.numbers)})) {
        --rejected;
      }
    }
  } else if (const auto found = receivers.equal_range(message.exchange);
             found.first != found.second) {
    auto receiver = found.first;
    for (; std::next(receiver) != found.second; ++receiver) accept_at(receiver->second, message);
    rejected = accept_at(receiver->second, std::move(message));
  }
  counters.values_rejected += rejected;
  return rejected;
}

std::size_t part_state::accept_at(std::size_t position, part_message message) {
  const auto& step = plan.steps[position];
  auto& state = steps[position];
  const auto& names = texts_of(*step.source, "names");
  const auto senders = peers_at(text_of(*step.source, "from"));
  const auto sender =
      static_cast<std::size_t>(std::ranges::find(senders, message.from) - senders.begin());
  const auto count = std::max<std::size_t>(message.values.size(), 1);
  if (sender == senders.size() || message.kind != kind_of_exchange(*step.source) ||
      static_cast<double>(message.iteration) >= step.times) {
    return count;
  }
  // Names may repeat, so a value is first looked for at its own position.
  std::map<std::size_t, tensor*> valid;
  double bytes = 0;
  for (std::size_t i = 0; i < message.values.size(); ++i) {
    auto& each = message.values[i];
    const auto index =
        i < names.size() && names[i] == each.name
            ? i
            : static_cast<std::size_t>(std::ranges::find(names, each.name) - names.begin());
    if (!fits(step, index, each.numbers)) continue;
    valid.emplace(index, &each.numbers);
    bytes += inbox_bytes_of(each.numbers);
  }
  const bool is_bundle = message.kind == message_kind::sum || message.kind == message_kind::combine;
  if (is_bundle && (valid.size() != names.size() || count != names.size())) return count;
  if (message.iteration < state.counter) {
    counters.values_unused += valid.size();
    return count - valid.size();
  }
  if (inbox_bytes + bytes > policy.memory_bytes_max) return count;
  for (const auto& [index, given] : valid) {
    const auto added = state.inbox[message.iteration].try_emplace(
        sender * bundle_values_max + index, std::move(*given));
    if (added.second) {
      inbox_bytes += inbox_bytes_of(added.first->second);
    } else {
      ++counters.values_unused;
    }
  }
  return count - valid.size();
}

tensor part_state::combine(const part_plan::step& step, const arrivals& arrived,
                           std::size_t senders) {
  auto& aggregator =
      dynamic_cast<aggregator_component&>(*components.at(text_of(*step.source, "slot")));
  for (std::size_t sender = 0; sender < senders; ++sender) {
    aggregator.contribute(arrived.at(sender * bundle_values_max),
                          values_of(arrived.at(sender * bundle_values_max + 1))[0]);
  }
  const node call{.operation = "Combine"};
  spend(aggregator.operations({.call = call}));
  return aggregator.combine();
}

bool part_state::run_receive(const part_plan::step& step, step_state& state) {
  const auto found = state.inbox.find(state.counter);
  if (found == state.inbox.end()) return false;
  const auto& arrived = found->second;
  const auto senders =
      text_of(*step.source, "from") == all_sites ? directory.peers.sites.size() : 1;
  if (arrived.size() < senders) return false;
  const bool combines = kind_of_exchange(*step.source) == message_kind::combine;
  bool complete = true;
  for (std::size_t index = 0; index < step.outputs.size(); ++index) {
    std::size_t sender = 0;
    while (sender < senders && arrived.contains(sender * bundle_values_max + index)) ++sender;
    const auto position = step.outputs[index];
    complete = complete && sender == senders;
    if (sender < senders || (!combines && (held[position] || unread[position] == 0))) continue;
    store_checked(position, combines ? combine(step, arrived, senders)
                                     : gather_arrivals(*step.source, arrived, index, senders));
    ++progress;
  }
  return complete;
}

void part_state::end_exchange(step_state& state) {
  for (const auto& entry : state.inbox[state.counter]) inbox_bytes -= inbox_bytes_of(entry.second);
  state.inbox.erase(state.counter++);
}

}  // namespace starling::programs
