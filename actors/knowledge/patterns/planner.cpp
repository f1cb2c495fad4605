#include "actors/knowledge/patterns/planner.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace starling::knowledge {

namespace {

constexpr double planning_tolerance = 1e-9;
constexpr std::size_t small_plan_states = 64;
constexpr std::size_t backups_per_state_max = 100;

}  // namespace

void planner::clear() {
  indexes_.clear();
  nodes_.clear();
  values_.clear();
  queue_.clear();
}

void planner::invalidate(std::string_view state) {
  if (const auto found = indexes_.find(state); found != indexes_.end()) enqueue(found->second);
}

void planner::enqueue(std::size_t state) {
  if (!std::exchange(nodes_[state].is_queued, true)) queue_.push_back(state);
}

std::size_t planner::index_of(std::string_view state) {
  const auto [place, is_new] = indexes_.try_emplace(std::string(state), nodes_.size());
  if (is_new) {
    nodes_.push_back({place->first});
    values_.push_back(0);
    enqueue(place->second);
  }
  return place->second;
}

void planner::load(std::size_t state) {
  for (const auto next : std::exchange(nodes_[state].successors, {}))
    nodes_[next].predecessors.erase(state);
  auto actions = actions_of_(nodes_[state].name);
  for (const auto& action : actions) {
    for (const auto& outcome : action.next) {
      const auto next = index_of(outcome.first);
      nodes_[state].successors.push_back(next);
      nodes_[next].predecessors.insert(state);
    }
  }
  nodes_[state].actions = std::move(actions);
}

double planner::back_up(std::size_t state) {
  node& from = nodes_[state];
  double best = from.actions.empty() ? 0 : -HUGE_VAL;
  auto next = from.successors.begin();
  for (auto& action : from.actions) {
    double expected = 0;
    for (const auto& outcome : action.next) expected += outcome.second * values_[*next++];
    action.value = action.reward + discount_ * expected;
    best = std::max(best, action.value);
  }
  return best;
}

bool planner::propagate() {
  for (std::size_t left = backups_per_state_max * nodes_.size(); !queue_.empty() && left > 0;
       --left) {
    const auto state = queue_.front();
    queue_.pop_front();
    nodes_[state].is_queued = false;
    const double value = back_up(state);
    if (std::abs(value - values_[state]) <= planning_tolerance * (1 - discount_) * std::abs(value))
      continue;
    values_[state] = value;
    for (const auto before : nodes_[state].predecessors) enqueue(before);
  }
  return queue_.empty();
}

void planner::sweep_all() {
  for (const auto state : std::exchange(queue_, {})) nodes_[state].is_queued = false;
  std::ranges::fill(values_, 0);
  auto updated = values_;
  double remainder = 1;
  do {
    for (std::size_t state = 0; state < nodes_.size(); ++state) updated[state] = back_up(state);
    values_.swap(updated);
    remainder *= discount_;
  } while (remainder > planning_tolerance && values_ != updated);
}

const std::vector<action_estimate>& planner::estimates(std::string_view state) {
  // Starting again drops the states that nothing leads to any more.
  if (nodes_.size() > 2 * first_size_ + 65'536) clear();
  const bool is_first = nodes_.empty();
  const auto wanted = index_of(state);
  if (!queue_.empty()) {
    for (std::size_t loaded = 0; loaded < queue_.size();) load(queue_[loaded++]);
    if (is_first) first_size_ = nodes_.size();
    if (is_first || nodes_.size() <= small_plan_states || !propagate()) sweep_all();
  }
  back_up(wanted);
  return nodes_[wanted].actions;
}

}  // namespace starling::knowledge
