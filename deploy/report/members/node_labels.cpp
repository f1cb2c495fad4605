#include "deploy/report/members/node_labels.hpp"

#include <algorithm>

namespace starling::deploy {

namespace {

/// Empty unless the owners have all nodes of the swarm between them.
template <class Owners>
std::vector<node_group> groups_in_order(const Owners& owners, std::size_t nodes) {
  std::vector<node_group> groups;
  std::uint64_t next = 0;
  for (const auto& one : owners) {
    groups.push_back({one.name, next, one.nodes});
    next += one.nodes;
  }
  if (next != nodes) groups.clear();
  return groups;
}

}  // namespace

node_labels::node_labels(const actors::plan& run,
                         std::span<const optimizers::member_examples> tables)
    : groups_(groups_in_order(run.options.hosts.list, run.options.nodes)) {
  if (groups_.empty()) groups_ = groups_in_order(tables, run.options.nodes);
  const auto& agents = run.options.radio.agents;
  for (std::uint32_t i = 0; i < agents.size(); ++i) {
    groups_.push_back({agents[i].name, i, 1});
    if (agents[i].lies) lying_agents_.push_back({i});
  }
}

void node_labels::describe(run_result& result) const {
  result.groups = groups_;
  for (const auto& group : groups_) {
    const auto site = std::ranges::find(result.sites, group.first, &personal_result::node);
    if (group.count == 1 && site != result.sites.end()) site->name = group.name;
  }
  auto& liars = result.adversaries;
  liars.insert(liars.end(), lying_agents_.begin(), lying_agents_.end());
  std::sort(liars.begin(), liars.end());
  liars.erase(std::unique(liars.begin(), liars.end()), liars.end());
}

}  // namespace starling::deploy
