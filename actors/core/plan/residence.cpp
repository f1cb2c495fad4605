#include "actors/core/plan/residence.hpp"
#include "actors/core/topology/circulant.hpp"
#include "actors/core/topology/topology.hpp"

#include <algorithm>
#include <optional>
#include <set>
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
  present_root_ = std::make_shared<std::atomic<std::size_t>>(root_);
  moves_ = std::make_shared<aggregator_moves>(hosts.size());
  movable_.resize(hosts.size());
  for (const auto host : below_root_) {
    movable_[host] = host != root_ && hosts[host].gateway.empty() &&
                     std::ranges::count(hosts, hosts[host].name, &host_options::gateway) == 0;
  }
}

std::shared_ptr<const residence> residence::sparse(const topology& graph) const {
  constexpr std::size_t distances = 5;  // ten links: a ring closes, and a log has its witnesses
  std::vector<std::set<std::size_t>> linked(hosts());
  const auto link = [&](std::size_t a, std::size_t b) {
    if (a == b) return;
    linked[a].insert(b);
    linked[b].insert(a);
  };
  std::vector<messages::node_id> neighbours;
  for (messages::node_id node{0}; node.value < graph.nodes(); ++node.value) {
    if (!graph.fixed_neighbours(node, neighbours))
      throw std::invalid_argument("hosts.sparse needs a topology with fixed neighbours");
    for (const auto other : neighbours) link(host_of(node), host_of(other));
  }
  auto steps = circulant_distances(hosts(), distances);
  steps.push_back(1);  // two hosts have no other
  for (std::size_t host = 0; host < hosts(); ++host) {
    for (const auto step : steps) link(host, (host + step) % hosts());
  }
  auto made = std::make_shared<residence>(*this);
  for (std::size_t host = 0; host < hosts(); ++host) {
    made->links_.emplace_back(linked[host].begin(), linked[host].end());
    made->speaks_with_[host] = linked[here_].contains(host);
  }
  return made;
}

std::shared_ptr<const residence> residence::through_root(std::vector<host_options>& hosts) const {
  for (auto& host : hosts) {
    if (host.is_seat() || !host.membership.empty())
      throw std::invalid_argument(
          host.name +
          ": guests and hosts with a membership connect to all hosts; remove hosts.through_root");
    if (&host != &hosts[root_]) host.gateway = hosts[root_].name;
  }
  return std::make_shared<const residence>(hosts, here_, ends_.back(), aggregators_);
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

std::vector<std::size_t> residence::root_candidates(const hosts_options& hosts) const {
  std::vector<std::size_t> all{root_};
  if (hosts.backup_roots.empty()) return all;
  const auto votes = [](const host_options& host) {
    return !host.is_seat() && host.gateway.empty();
  };
  for (const auto& name : hosts.backup_roots) {
    const auto host = std::ranges::find(hosts.list, name, &host_options::name);
    const auto number = static_cast<std::size_t>(host - hosts.list.begin());
    if (host == hosts.list.end() || !votes(*host) || host->role == host_role::observer ||
        std::ranges::count(all, number) > 0) {
      throw std::invalid_argument("'" + name +
                                  "' cannot be a backup root (accepted: hosts of hosts.list, each "
                                  "once, but not the root's host " +
                                  hosts.list[root_].name +
                                  ", an observer, a guest or a host behind a gateway)");
    }
    all.push_back(number);
  }
  if (hosts.list[root_].role == host_role::gateway)
    throw std::invalid_argument(
        "the root is on a gateway, whose leaves cannot follow it\nhint: give another host the role "
        "coordinator");
  if (std::ranges::count_if(hosts.list, votes) < 3)
    throw std::invalid_argument(
        "a takeover needs a majority, so at least three hosts\nhint: add a host, which may have no "
        "nodes");
  return all;
}

std::size_t residence::host_of(messages::node_id member) const {
  const auto first = first_host_of(member);
  const bool is_aggregator = member.value >= ends_.back();
  return is_aggregator && (first == root_ || moves_->at_root[first]) ? root() : first;
}

std::size_t residence::first_host_of(messages::node_id member) const {
  if (member.value >= ends_.back()) {
    const auto number = member.value - ends_.back();
    if (number + 1 >= aggregators_) return root_;
    return below_root_[number * below_root_.size() / (aggregators_ - 1)];
  }
  const auto after = std::ranges::upper_bound(ends_, std::size_t{member.value});
  return static_cast<std::size_t>(after - ends_.begin());
}

}  // namespace starling::actors
