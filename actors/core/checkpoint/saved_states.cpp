#include "actors/core/checkpoint/saved_states.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace starling::actors {

using messages::node_id;
using messages::round_number;

void saved_states::resume(const checkpoint& from) {
  last_ = from.round;
  if (every_ == 0) return;
  for (std::uint32_t i = 0; i < from.states.size(); ++i) {
    saved one{from.round, from.states[i], {}, {}, true, from.rest_of(i)};
    if (!from.memories.empty()) one.memory = from.memories[i];
    if (!from.extras.empty()) one.extras = from.extras[i];
    if (one.state.empty() && one.memory.empty()) continue;
    keep(node_id{i}, std::move(one));
  }
}

void saved_states::add(const member_report& report) {
  if (every_ == 0 || (report.state.empty() && report.memory.empty())) return;
  keep(report.member,
       {report.round, report.state, report.memory, report.extras, false, report.state_rest});
}

/// A state replaces those for the same checkpoint, and those of later rounds: its member went back.
void saved_states::keep(node_id member, saved what) {
  const auto due = [this](round_number r) { return (r.value + every_ - 1) / every_; };
  auto& own = kept_[member];
  std::erase_if(own, [&](const saved& s) { return due(s.round) >= due(what.round); });
  own.push_back(std::move(what));
}

bool saved_states::changed_by(round_number round) const {
  return std::ranges::any_of(kept_, [round](const auto& entry) {
    return std::ranges::any_of(
        entry.second, [round](const saved& s) { return !s.assembled && s.round <= round; });
  });
}

checkpoint saved_states::assemble(round_number round) {
  last_ = round;
  checkpoint out{round, std::vector<std::vector<std::byte>>(members_)};
  out.extras.resize(members_);
  for (auto& [member, own] : kept_) {
    const auto ahead = std::ranges::upper_bound(own, round, {}, &saved::round);
    if (ahead == own.begin()) continue;
    saved& last = *own.erase(own.begin(), std::prev(ahead));
    last.assembled = true;
    out.states[member.value] = last.state;
    if (last.state_rest) out.state_rests[member.value] = last.state_rest;
    out.extras[member.value] = last.extras;
    if (last.memory.empty()) continue;
    out.memories.resize(members_);
    out.memories[member.value] = last.memory;
  }
  return out;
}

void saved_states::forget_before(round_number round, round_number spared) {
  for (auto& [member, own] : kept_) {
    const auto keep_last = [&own](auto first, round_number until) {
      const auto ahead = std::ranges::upper_bound(first, own.end(), until, {}, &saved::round);
      return ahead == first ? first : std::next(own.erase(first, std::prev(ahead)));
    };
    keep_last(keep_last(own.begin(), spared), round);
  }
}

void saved_states::exchange(archive& a) {
  std::vector<std::pair<node_id, saved>> ahead;
  for (const auto& [member, own] : kept_) {
    for (const saved& s : own) {
      if (s.round > last_) ahead.emplace_back(member, s);
    }
  }
  a(ahead);
  if (!a.reading() || a.failed() || every_ == 0) return;
  for (auto& [member, s] : ahead) {
    if (s.round > last_) keep(member, std::move(s));
  }
}

}  // namespace starling::actors
