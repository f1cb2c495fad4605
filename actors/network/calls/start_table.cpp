#include "actors/network/calls/start_table.hpp"

#include <algorithm>

namespace starling::actors {

start_table::start_table(const std::vector<host_options>& hosts, std::size_t here) : here_(here) {
  const auto gateway_of = [&](std::size_t host) {
    const auto found = std::ranges::find(hosts, hosts[host].gateway, &host_options::name);
    return found == hosts.end() ? host : static_cast<std::size_t>(found - hosts.begin());
  };
  for (std::size_t host = 0; host < hosts.size(); ++host) {
    const bool direct = host == here || gateway_of(host) == here;
    const auto through = gateway_of(here) != here ? gateway_of(here) : gateway_of(host);
    routes_.push_back(direct ? host : through);
    seats_.push_back(hosts[host].is_seat());
    leaves_.push_back(direct && host != here);
    entries_.push_back({static_cast<std::uint32_t>(host)});
  }
  own().phase = start_phase::waiting;
}

bool start_table::update(std::size_t neighbour, const start_state& state) {
  const bool allowed = std::ranges::all_of(state.entries, [&](const start_entry& entry) {
    return entry.host < entries_.size() && routes_[entry.host] == neighbour &&
           entry.source <= entries_.size();
  });
  if (!allowed) return false;
  for (const auto& entry : state.entries) entries_[entry.host] = entry;
  return true;
}

void start_table::mark(std::size_t neighbour, start_phase phase) {
  if (entries_[neighbour].phase == start_phase::done) return;
  for (auto& entry : entries_) {
    if (routes_[entry.host] == neighbour) entry = {entry.host, phase};
  }
}

start_state start_table::state_for(std::size_t neighbour) const {
  start_state state;
  for (const auto& entry : entries_) {
    const bool through_here = entry.host == here_ || leaves_[entry.host] || leaves_[neighbour];
    if (through_here && entry.host != neighbour) state.entries.push_back(entry);
  }
  return state;
}

std::vector<std::size_t> start_table::absent() const {
  std::vector<std::size_t> hosts;
  for (const auto& entry : entries_) {
    if (!seats_[entry.host] && entry.phase == start_phase::unknown) hosts.push_back(entry.host);
  }
  return hosts;
}

bool start_table::any_overdue() const {
  return std::ranges::any_of(entries_, [&](const auto& e) { return !seats_[e.host] && e.overdue; });
}

std::uint32_t start_table::first_offer() const {
  const auto found = std::ranges::find_if(
      entries_, [&](const auto& e) { return !seats_[e.host] && e.takes_part() && e.offers; });
  return static_cast<std::uint32_t>(found - entries_.begin());
}

std::optional<std::uint32_t> start_table::decided() const {
  const auto found = std::ranges::find_if(entries_, [&](const auto& e) {
    return !seats_[e.host] && e.host != here_ && e.phase == start_phase::done;
  });
  return found == entries_.end() ? std::nullopt : std::optional(found->source);
}

}  // namespace starling::actors
