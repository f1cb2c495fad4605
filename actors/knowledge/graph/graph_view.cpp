#include "actors/knowledge/graph/graph_view.hpp"

#include <algorithm>

namespace starling::knowledge {

std::optional<graph_field> graph_view::winner(const votes& all) const {
  vote best{nullptr, nullptr};
  for (vote one : all) {
    if (one.entry->time > now_) {
      one.entry = &waiting_.at({one.entry->node, one.entry->field, *one.author}).values.front();
      if (one.entry->time > now_) continue;
    }
    if (best.entry == nullptr || supersedes(*one.entry, *best.entry)) best = one;
  }
  if (best.entry == nullptr) return std::nullopt;
  return graph_field{*best.entry, *best.author};
}

std::optional<graph_field> graph_view::field(const entry_key& key) const {
  const votes* all = find(key);
  return all == nullptr ? std::nullopt : winner(*all);
}

std::vector<graph_field> graph_view::fields(std::string_view node) const {
  std::vector<graph_field> out;
  const group* of_node = find_group(node);
  if (of_node == nullptr) return out;
  for (const auto& one : *of_node) {
    if (auto value = winner(one.second)) out.push_back(std::move(*value));
  }
  return out;
}

void graph_view::note_change(const entry_key& key) {
  if (!watched_) return;
  const auto [place, is_new] =
      before_.try_emplace({std::string(key.first), std::string(key.second)});
  if (is_new) place->second = field(key);
}

void graph_view::before_change(const author_id& author, const field_entry* from,
                               const field_entry* to) {
  note_change(key_of(to != nullptr ? *to : *from));
  if (to != nullptr && to->time > now_) {
    hold(author, *to);
    if (from != nullptr) hold(author, *from);
  } else if (from != nullptr && from->time > now_) {
    const waiting_key key{from->node, from->field, author};
    timers_.erase({waiting_.at(key).next_due, key});
    waiting_.erase(key);
  }
}

void graph_view::on_outdated(const author_id& author, const field_entry& live,
                             const field_entry& offered) {
  if (live.time <= now_) return;
  note_change(key_of(live));
  hold(author, offered);
}

void graph_view::hold(const author_id& author, const field_entry& entry) {
  const waiting_key key{entry.node, entry.field, author};
  auto& values = waiting_[key].values;
  const auto place = std::ranges::find_if(
      values, [&](const field_entry& held) { return !supersedes(entry, held); });
  if (place != values.end() && !supersedes(*place, entry)) return;
  values.insert(place, entry);
  reschedule(key);
}

void graph_view::reschedule(const waiting_key& key) {
  auto& [values, next_due] = waiting_.at(key);
  timers_.erase({next_due, key});
  if (values.back().time <= now_) {
    waiting_.erase(key);
    return;
  }
  while (values.size() > 1 && values[1].time <= now_) values.erase(values.begin());
  // The earliest values stay, so that some value comes due however fast the author writes.
  if (values.size() > earlier_values_max + 1) values.erase(values.end() - 2);
  next_due = values[values.front().time <= now_ ? 1 : 0].time;
  timers_.emplace(next_due, key);
}

void graph_view::advance(double now) {
  if (now <= now_) return;
  std::vector<waiting_key> due;
  for (const auto& [time, key] : timers_) {
    if (time > now) break;
    note_change({std::get<0>(key), std::get<1>(key)});
    due.push_back(key);
  }
  now_ = now;
  for (const waiting_key& key : due) reschedule(key);
}

std::optional<double> graph_view::next_due() const {
  if (timers_.empty()) return std::nullopt;
  return timers_.begin()->first;
}

void graph_view::watch(bool on) {
  watched_ = on;
  if (!on) before_.clear();
}

std::vector<field_entry> graph_view::take_changes() {
  std::vector<field_entry> changes;
  for (const auto& [key, before] : std::exchange(before_, {})) {
    auto after = field({key.first, key.second});
    if (!after) {
      if (before) changes.push_back({0, key.first, key.second, {}});
    } else if (!before || before->entry.time != after->entry.time ||
               before->entry.value != after->entry.value) {
      changes.push_back(std::move(after->entry));
    }
  }
  return changes;
}

}  // namespace starling::knowledge
