#pragma once

#include <span>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/run_result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::deploy {

/// The names of the nodes, from their hosts, tables or agents, and the agents that lie.
class node_labels {
 public:
  node_labels() = default;
  /// `tables`: those that the nodes read, where each has its own.
  node_labels(const actors::plan& run, std::span<const optimizers::member_examples> tables);

  void describe(run_result& result) const;

 private:
  std::vector<node_group> groups_;
  std::vector<messages::node_id> lying_agents_;
};

}  // namespace starling::deploy
