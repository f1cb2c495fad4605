#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include "actors/knowledge/patterns/action_estimate.hpp"

namespace starling::knowledge {

/// Value iteration over the states that have been asked for, and those that they lead to.
///
/// A first plan, and every plan of up to 64 states, takes a fixed number of sweeps, so its bits do
/// not depend on earlier calls. In larger plans a change spreads backwards only while values
/// change.
class planner {
 public:
  /// Returns a state's actions, with all but their values.
  using model = std::function<std::vector<action_estimate>(std::string_view)>;

  planner(double discount, model actions_of)
      : discount_(discount), actions_of_(std::move(actions_of)) {}

  /// Valid until the next call.
  const std::vector<action_estimate>& estimates(std::string_view state);
  /// The model of this state has changed.
  void invalidate(std::string_view state);
  void clear();

 private:
  struct node {
    std::string_view name;
    std::vector<action_estimate> actions{};
    std::vector<std::size_t> successors{};  ///< One for each next state of each action.
    std::set<std::size_t> predecessors{};
    bool is_queued = false;
  };

  std::size_t index_of(std::string_view state);
  void enqueue(std::size_t state);
  void load(std::size_t state);
  /// Sets the values of the state's actions, and returns the greatest.
  double back_up(std::size_t state);
  /// Returns false if it gives up, because sweeping all states is cheaper.
  bool propagate();
  void sweep_all();

  double discount_;
  model actions_of_;
  std::map<std::string, std::size_t, std::less<>> indexes_;
  std::vector<node> nodes_;
  std::vector<double> values_;
  std::deque<std::size_t> queue_;
  std::size_t first_size_ = 0;
};

}  // namespace starling::knowledge
