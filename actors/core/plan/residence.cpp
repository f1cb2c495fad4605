#include "actors/core/plan/residence.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace starling::actors {

residence::residence(const std::vector<host_options>& hosts, std::size_t here, std::size_t nodes,
                     std::size_t aggregators)
    : here_(here), aggregators_(aggregators) {
  std::size_t end = 0;
  for (const auto& host : hosts) ends_.push_back(end += host.nodes);
  if (here >= hosts.size()) throw std::invalid_argument("this host is not one of the swarm's");
  if (end != nodes) {
    throw std::invalid_argument("the hosts have " + std::to_string(end) + " nodes, the swarm " +
                                std::to_string(nodes));
  }
  const auto reaches = [](const host_options& a, const host_options& b) {
    return a.gateway.empty() || a.gateway == b.name;
  };
  for (const auto& host : hosts) {
    speaks_with_.push_back(&host != &hosts[here] && reaches(host, hosts[here]) &&
                           reaches(hosts[here], host));
  }
  settle_aggregators(hosts);
}

void residence::settle_aggregators(const std::vector<host_options>& hosts) {
  std::optional<std::size_t> root;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto role = hosts[i].role;
    if (role == host_role::contributor || role == host_role::observer) continue;
    if (aggregators_ == 0) {
      throw std::invalid_argument(hosts[i].name +
                                  ": only a star or a hierarchy has aggregators, so its role is "
                                  "contributor or observer");
    }
    if (role != host_role::coordinator) {
      below_root_.push_back(i);
    } else if (std::exchange(root, i)) {
      throw std::invalid_argument(hosts[i].name + ": there is a coordinator before it");
    }
  }
  if (below_root_.size() > std::max<std::size_t>(1, aggregators_) - (root ? 1 : 0)) {
    throw std::invalid_argument("more hosts are aggregators than the topology has, which is " +
                                std::to_string(aggregators_));
  }
  root_ = root.value_or(below_root_.empty() ? 0 : below_root_.front());
  if (below_root_.empty()) below_root_.push_back(root_);
}

std::size_t residence::host_of(messages::node_id member) const {
  if (member.value >= ends_.back()) {
    const auto number = member.value - ends_.back();
    if (number + 1 >= aggregators_) return root_;
    return below_root_[number * below_root_.size() / (aggregators_ - 1)];
  }
  const auto after = std::ranges::upper_bound(ends_, std::size_t{member.value});
  return static_cast<std::size_t>(after - ends_.begin());
}

}  // namespace starling::actors
