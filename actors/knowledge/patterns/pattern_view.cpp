#include "actors/knowledge/patterns/pattern_view.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <span>

namespace starling::knowledge {

namespace {

using pattern_votes = std::span<const pattern_view::vote>;

constexpr double reward_step_min = 0.1;
constexpr double planning_tolerance = 1e-9;

void add_count(std::uint32_t& count, std::uint32_t more) {
  count += std::min(more, std::numeric_limits<std::uint32_t>::max() - count);
}

void add_next_state(pattern_entry& entry, const std::pair<std::string, std::uint32_t>& added) {
  auto& next = entry.next;
  for (auto& [state, count] : next) {
    if (state == added.first) return add_count(count, added.second);
  }
  if (next.size() == next_states_max) {
    next.erase(std::min_element(next.begin(), next.end(),
                                [](const auto& a, const auto& b) { return a.second < b.second; }));
  }
  next.push_back(added);
  std::sort(next.begin(), next.end());
}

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
    for (const auto& [state, count] : one.entry->next) weights[state] += count;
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
    double total = 0;
    for (const auto& [state, count] : one.entry->next) total += count;
    for (const auto& [state, count] : one.entry->next) fractions[state].push_back(count / total);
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

/// A decision process in flat arrays. Each action ends at an index into `transitions`, and each
/// state at one into `actions`.
struct flat_decision_process {
  struct transition {
    std::size_t state;
    double probability;
  };
  struct action {
    double reward;
    std::size_t transitions_end;
  };
  std::vector<transition> transitions;
  std::vector<action> actions;
  std::vector<std::size_t> actions_end;

  /// Q of each action, after `sweeps` updates of all states at once. A fixed number of sweeps makes
  /// a state's value independent of which other states are planned with it.
  [[nodiscard]] std::vector<double> solve(double discount, std::size_t sweeps) const {
    std::vector<double> q(actions.size());
    std::vector<double> values(actions_end.size());
    bool changed = true;
    for (std::size_t sweep = 0; sweep <= sweeps && changed; ++sweep) {
      for (std::size_t a = 0, t = 0; a < actions.size(); ++a) {
        double expected = 0;
        for (; t < actions[a].transitions_end; ++t) {
          expected += transitions[t].probability * values[transitions[t].state];
        }
        q[a] = actions[a].reward + discount * expected;
      }
      changed = false;
      for (std::size_t s = 0, a = 0; s < values.size(); ++s) {
        double best = a < actions_end[s] ? q[a] : 0;
        for (; a < actions_end[s]; ++a) best = std::max(best, q[a]);
        changed = changed || best != values[s];
        values[s] = best;
      }
    }
    return q;
  }
};

}  // namespace

void add_experience(pattern_entry& entry, const pattern_entry& later) {
  constexpr std::uint32_t steps_max = 400;  // Further steps change nothing.
  for (std::uint32_t step = 1; step <= std::min(later.visits, steps_max); ++step) {
    const double visits = static_cast<double>(entry.visits) + step;
    entry.reward += (later.reward - entry.reward) * std::max(1 / visits, reward_step_min);
  }
  entry.reward = std::clamp(entry.reward, -reward_max, reward_max);
  entry.time = later.time;
  add_count(entry.visits, later.visits);
  for (const auto& one : later.next) add_next_state(entry, one);
}

void remove_experience(pattern_entry& entry, const pattern_entry& earlier) {
  auto next = entry.next;
  for (auto& one : next) {
    for (const auto& old : earlier.next) {
      if (old.first == one.first) one.second -= std::min(one.second, old.second);
    }
  }
  std::erase_if(next, [](const auto& one) { return one.second == 0; });
  if (!next.empty()) entry.next = std::move(next);
  entry.visits -= std::min(entry.visits - 1, earlier.visits);
}

pattern_view::pattern_view(const pattern_view_options& options)
    : entry_table(options.patterns_max), options_(options) {
  double remainder = options.discount;
  for (; remainder > planning_tolerance; ++sweeps_) remainder *= options.discount;
}

void pattern_view::before_change(const author_id& /*author*/, const pattern_entry* from,
                                 const pattern_entry* to) {
  if (from != nullptr) visits_ -= from->visits;
  if (to != nullptr) visits_ += to->visits;
  planned_.clear();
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

void pattern_view::plan_from(std::string_view start) const {
  std::map<std::string, std::size_t, std::less<>> indexes{{std::string(start), 0}};
  std::vector<std::string_view> states{start};
  std::vector<std::vector<action_estimate>> known;
  flat_decision_process process;
  while (known.size() < states.size()) {
    const group* actions = find_group(states[known.size()]);
    auto& of_state = known.emplace_back();
    if (actions != nullptr) {
      for (const auto& action : *actions) {
        if (auto estimate = combine(action.second)) of_state.push_back(std::move(*estimate));
      }
    }
    for (const action_estimate& estimate : of_state) {
      for (const auto& [next, probability] : estimate.next) {
        const auto [place, is_new] = indexes.try_emplace(next, states.size());
        if (is_new) states.emplace_back(place->first);
        process.transitions.push_back({place->second, probability});
      }
      process.actions.push_back({estimate.reward, process.transitions.size()});
    }
    process.actions_end.push_back(process.actions.size());
  }
  const std::vector<double> q = process.solve(options_.discount, sweeps_);
  for (std::size_t s = 0, a = 0; s < states.size(); ++s) {
    for (action_estimate& estimate : known[s]) {
      const auto visits = static_cast<double>(estimate.visits);
      estimate.value = q[a++];
      estimate.confidence = visits / (visits + 1);
    }
    planned_.try_emplace(std::string(states[s]), std::move(known[s]));
  }
}

const std::vector<action_estimate>& pattern_view::estimates(std::string_view state) const {
  static const std::vector<action_estimate> none;
  if (find_group(state) == nullptr) return none;
  if (!planned_.contains(state)) plan_from(state);
  return planned_.find(state)->second;
}

}  // namespace starling::knowledge
