#include "actors/network/membership/host_quorum.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/network/membership/host_lists.hpp"

namespace starling::actors {
namespace {

using messages::node_id;

/// The majority of `list`, by the numbers that its hosts have in the running list.
host_majority majority_of(const swarm_options& running, const std::vector<listed_host>& list,
                          const std::set<std::pair<std::string, std::string>>& earlier) {
  std::vector<std::optional<std::size_t>> nodes;
  nodes.reserve(list.size());
  for (const auto& host : list)
    nodes.push_back(host.is_seat() ? std::nullopt : std::optional<std::size_t>(host.nodes));
  host_majority majority{majority_of_hosts(running, nodes)};
  const auto own = listed_hosts(running.hosts.list);
  const auto weights = std::exchange(majority.weights, std::vector<std::size_t>(own.size()));
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> numbers;
  for (std::size_t i = 0; i < own.size(); ++i) numbers[{own[i].name, own[i].peer}] = i;
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto found = numbers.find({list[i].name, list[i].peer});
    (found != numbers.end() ? majority.weights[found->second] : majority.unlisted) += weights[i];
    if (found == numbers.end() && !earlier.contains({list[i].name, list[i].peer}))
      majority.newcomers += weights[i];
  }
  return majority;
}

/// How many inputs of an aggregator are usable: nodes, or the buckets that keep enough members.
std::size_t count_inputs(const plan& run, const std::vector<node_id>& nodes) {
  if (!run.buckets) return nodes.size();
  std::map<std::uint32_t, std::size_t> members;
  for (const auto node : nodes) {
    if (run.buckets->contains(node)) ++members[run.buckets->bucket_of(node)];
  }
  return static_cast<std::size_t>(std::ranges::count_if(members, [&](const auto& one) {
    return one.second >= run.buckets->terms(one.first).threshold;
  }));
}

/// By aggregator, the root last: whether it gets `needed` inputs. Children precede their parent.
std::vector<bool> working_aggregators(const plan& run, const host_set& hosts, std::size_t needed) {
  const auto nodes = run.graph->nodes();
  const auto roster = run.roster();
  std::vector<bool> works;
  std::vector<node_id> children;
  for (node_id member{static_cast<std::uint32_t>(nodes)}; member.value < run.graph->members();
       ++member.value) {
    run.graph->sources(member, {1}, children);
    const bool is_lowest = children.front().value < nodes;
    std::erase_if(children, [&](node_id child) {
      if (child >= member) return true;  // its parent
      return is_lowest ? !hosts[run.home->host_of(child)] || roster.observes(child)
                       : !works[child.value - nodes];
    });
    works.push_back((is_lowest ? count_inputs(run, children) : children.size()) >= needed);
  }
  return works;
}

void add_tree_needs(const plan& run, host_quorum& quorum) {
  const auto needed = std::max<std::size_t>(updates_needed(run), 1);
  const auto is_whole = [](const host_set& hosts) { return std::ranges::count(hosts, false) == 0; };
  if ((needed == 1 && !run.buckets && !needs_majority(run)) ||
      run.options.rounds.mode == round_mode::asynchronous)
    return;
  quorum.can_aggregate = [&run, needed, is_whole](const host_set& hosts) {
    return is_whole(hosts) || working_aggregators(run, hosts, needed).back();
  };
  quorum.can_aggregate_everywhere = [&run, needed, is_whole](const host_set& hosts) {
    return is_whole(hosts) ||
           std::ranges::count(working_aggregators(run, hosts, needed), false) == 0;
  };
}

void add_peer_needs(const plan& run, host_quorum& quorum) {
  const auto needed = std::max<std::size_t>(updates_needed(run), 1);
  if (run.options.rounds.mode == round_mode::asynchronous) return;
  quorum.can_aggregate = [&run, needed](const host_set& hosts) {
    std::size_t updates = 0;
    std::vector<node_id> nodes;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      const auto& host = run.options.hosts.list[i];
      if (hosts[i] && host.role != host_role::observer) updates += host.nodes;
    }
    for (node_id node{0}; run.buckets && node.value < run.graph->nodes(); ++node.value) {
      if (hosts[run.home->host_of(node)]) nodes.push_back(node);
    }
    return (run.buckets ? count_inputs(run, nodes) : updates) >= needed;
  };
}

}  // namespace

host_set host_quorum::with_leaves(host_set hosts) const {
  for (std::size_t i = 0; i < seen_through.size(); ++i) hosts[i] = hosts[seen_through[i]];
  return hosts;
}

bool host_quorum::is_met(const host_set& hosts) const {
  const auto all = with_leaves(hosts);
  return std::ranges::all_of(majorities, [&](const auto& one) { return one.is_met(all); }) &&
         (!can_aggregate || can_aggregate(all));
}

std::vector<host_majority> majorities_of(const swarm_options& running, const host_lists& lists,
                                         std::uint64_t first) {
  std::vector<host_majority> majorities;
  std::set<std::pair<std::string, std::string>> earlier;
  for (const auto& list : lists.all) {
    if (list.forced) majorities.clear();
    if (list.number >= std::min(first, lists.latest().number))
      majorities.push_back(majority_of(running, list.hosts, earlier));
    for (const auto& host : list.hosts) earlier.emplace(host.name, host.peer);
  }
  return majorities;
}

host_quorum quorum_of(const plan& run) {
  const auto& hosts = run.options.hosts;
  host_quorum quorum;
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    const auto gateway =
        hosts.list[i].gateway.empty() || run.home->speaks_with(i) || i == run.home->here()
            ? hosts.list.end()
            : std::ranges::find(hosts.list, hosts.list[i].gateway, &host_options::name);
    quorum.seen_through.push_back(
        gateway == hosts.list.end() ? i : static_cast<std::size_t>(gateway - hosts.list.begin()));
  }
  if (run.program) return quorum;  // it needs every host
  if (needs_majority(run)) quorum.majorities.push_back({majority_of_hosts(run.options)});
  if (!run.agreement || run.split) return quorum;
  if (run.graph->aggregators() > 0) {
    add_tree_needs(run, quorum);
  } else if (needs_majority(run)) {
    add_peer_needs(run, quorum);
  }
  return quorum;
}

host_quorum start_quorum_of(const plan& run) {
  auto quorum = quorum_of(run);
  if (!run.lists || !quorum.needs_majority()) return quorum;
  quorum.majorities = majorities_of(run.options, *run.lists, run.list_run_before);
  return quorum;
}

std::size_t updates_needed(const plan& run) {
  const auto& rules = run.live.rules;
  if (!rules) return 0;
  for (std::size_t n = 1; n <= run.graph->nodes(); ++n) {
    for (const auto from : rules->starts()) {
      const auto rule = rules->at(from);
      if (!rule->defends) return 0;
      const auto made = rule->make();
      if (n >= made->contributions_min(byzantine_among(*rule, *made, run.live.terms, n))) return n;
    }
  }
  return 0;
}

std::string label_of(const host_list& list) {
  constexpr std::size_t digits = 32;  // a longer setting would travel as its hash
  return std::to_string(list.number) + ' ' + hash_of(list).substr(0, digits);
}

std::uint64_t number_in_label(const std::string& label) {
  return std::strtoull(label.c_str(), nullptr, 10);
}

}  // namespace starling::actors
