#include "actors/knowledge/patterns/pattern_view.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <list>
#include <numeric>
#include <span>

namespace starling::knowledge {

namespace {

using pattern_votes = std::span<const pattern_view::vote>;

void set_next_states(action_estimate& estimate, const std::map<std::string_view, double>& weights) {
  double total = 0;
  for (const auto& [state, weight] : weights) total += weight;
  estimate.next.clear();
  for (const auto& [state, weight] : weights) estimate.next.emplace_back(state, weight / total);
}

action_estimate weigh_by_visits(pattern_votes all) {
  action_estimate out{.action = all.front().entry->action, .authors = all.size()};
  std::map<std::string_view, double> weights;
  for (const auto& one : all) {
    out.visits += one.entry->visits;
    out.reward += one.entry->visits * one.entry->reward;
    const auto own = next_weights(*one.entry);
    for (std::size_t i = 0; i < own.size(); ++i) weights[one.entry->next[i].first] += own[i];
  }
  out.reward /= static_cast<double>(out.visits);
  set_next_states(out, weights);
  return out;
}

void take_medians(action_estimate& estimate, pattern_votes all) {
  std::vector<double> rewards;
  std::vector<std::uint32_t> visits;
  for (const auto& one : all) {
    rewards.push_back(one.entry->reward);
    visits.push_back(one.entry->visits);
  }
  std::sort(rewards.begin(), rewards.end());
  std::sort(visits.begin(), visits.end());
  estimate.reward = (rewards[(all.size() - 1) / 2] + rewards[all.size() / 2]) / 2;
  estimate.visits = visits[(all.size() - 1) / 2];
  estimate.authors = all.size();
}

/// The weights of the next states that more than `byzantine` authors have seen.
std::map<std::string_view, double> witnessed_states(pattern_votes all, std::size_t byzantine) {
  std::map<std::string_view, std::vector<double>> fractions;
  for (const auto& one : all) {
    const auto own = next_weights(*one.entry);
    const double total = std::accumulate(own.begin(), own.end(), 0.0);
    for (std::size_t i = 0; i < own.size(); ++i)
      fractions[one.entry->next[i].first].push_back(own[i] / total);
  }
  std::map<std::string_view, double> weights;
  for (auto& [state, claimed] : fractions) {
    if (claimed.size() <= byzantine) continue;
    std::sort(claimed.begin(), claimed.end());
    claimed.resize(claimed.size() - byzantine);
    weights[state] = std::accumulate(claimed.begin(), claimed.end(), 0.0);
  }
  return weights;
}

}  // namespace

pattern_view::pattern_view(const pattern_view_options& options)
    : entry_table(options.patterns_max),
      options_(options),
      planner_(options.discount, [this](std::string_view state) { return model_of(state); }) {}

void pattern_view::before_change(const author_id& author, const pattern_entry* from,
                                 const pattern_entry* to) {
  if (to != nullptr) {
    visits_ += to->visits;
    planner_.invalidate(to->state);
  }
  if (from == nullptr) return;
  visits_ -= from->visits;
  if (to == nullptr || to->log != from->log) keep_earlier(author, *from);
}

void pattern_view::on_outdated(const author_id& author, const pattern_entry& live,
                               const pattern_entry& offered) {
  if (offered.log != live.log) keep_earlier(author, offered);
}

void pattern_view::on_repeated(const author_id& author, const pattern_entry& live,
                               const pattern_entry& equal) {
  if (equal.log != live.log) keep_earlier(author, live);
}

void pattern_view::keep_earlier(const author_id& author, const pattern_entry& entry) {
  auto& kept = earlier_[author][{entry.state, entry.action}][entry.log];
  if (supersedes(entry, kept)) kept = entry;
  planner_.invalidate(entry.state);
}

void pattern_view::clear_earlier(const author_id& author) {
  const auto removed = earlier_.extract(author);
  if (!removed) return;
  for (const auto& one : removed.mapped()) planner_.invalidate(one.first.first);
}

pattern_entry pattern_view::merged(const author_id& author, const pattern_entry& live) const {
  const auto keys = earlier_.find(author);
  if (keys == earlier_.end()) return live;
  const auto logs = keys->second.find({live.state, live.action});
  if (logs == keys->second.end()) return live;
  std::vector<const pattern_entry*> latest_first{&live};
  for (const auto& [log, entry] : logs->second) {
    if (log != live.log) latest_first.push_back(&entry);
  }
  std::ranges::sort(latest_first, [](const auto* a, const auto* b) {
    return supersedes(*a, *b) || (!supersedes(*b, *a) && a->log < b->log);
  });
  pattern_entry all = *latest_first.front();
  for (const auto* entry : std::span(latest_first).subspan(1))
    merge_experience(all, *entry, options_.step);
  return all;
}

std::uint64_t pattern_view::visits() const {
  std::uint64_t all = visits_;
  for (const auto& [author, keys] : earlier_) {
    for (const auto& one : keys) {
      if (const auto* live = find(one.first, author))
        all += merged(author, *live).visits - live->visits;
    }
  }
  return all;
}

std::optional<action_estimate> pattern_view::combine(const votes& all) const {
  if (options_.byzantine == 0) return weigh_by_visits(all);
  votes own;
  for (const vote& one : all) {
    if (*one.author == options_.self || former_selves_.contains(*one.author)) own.push_back(one);
  }
  const bool has_quorum = (all.size() - 1) / 2 >= options_.byzantine;
  if (own.empty() && !has_quorum) return std::nullopt;
  action_estimate out{.action = all.front().entry->action, .next = {{"", 1.0}}};
  if (!own.empty()) {
    out = weigh_by_visits(own);
    out.authors = 1;
    if (own.size() == 1) out.reward = own.front().entry->reward;
  }
  if (has_quorum) take_medians(out, all);
  const auto witnessed = witnessed_states(all, options_.byzantine);
  if (!witnessed.empty()) set_next_states(out, witnessed);
  return out;
}

std::vector<action_estimate> pattern_view::model_of(std::string_view state) const {
  std::vector<action_estimate> known;
  const group* actions = find_group(state);
  if (actions == nullptr) return known;
  // A mean with a constant step is as precise as a plain mean of this many observations.
  const double window = options_.step > 0 ? 2 / options_.step - 1 : HUGE_VAL;
  for (const auto& action : *actions) {
    votes all = action.second;
    std::list<pattern_entry> copies;
    double evidence = 0;
    for (vote& one : all) {
      if (earlier_.contains(*one.author))
        one.entry = &copies.emplace_back(merged(*one.author, *one.entry));
      evidence += std::min<double>(one.entry->visits, window);
    }
    auto estimate = combine(all);
    if (!estimate) continue;
    if (options_.byzantine > 0) evidence = std::min(static_cast<double>(estimate->visits), window);
    estimate->confidence = evidence / (evidence + 1);
    known.push_back(std::move(*estimate));
  }
  return known;
}

const std::vector<action_estimate>& pattern_view::estimates(std::string_view state) const {
  static const std::vector<action_estimate> none;
  if (find_group(state) == nullptr) return none;
  return planner_.estimates(state);
}

}  // namespace starling::knowledge
