#include "actors/core/healing/substitutes.hpp"

#include <algorithm>
#include <deque>
#include <set>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/plan/quorum.hpp"

namespace starling::actors {
namespace {

using messages::node_id;

/// The first node that is usable and not `taken`, breadth first from `lost` along the sources.
std::optional<node_id> nearest_usable(const plan& run, node_id self, node_id lost,
                                      messages::round_number round,
                                      const std::vector<node_id>& taken) {
  const auto roster = run.roster();
  std::set<node_id> seen{self, lost};
  std::vector<node_id> beyond;
  for (std::deque<node_id> open{lost}; !open.empty(); open.pop_front()) {
    run.graph->sources(open.front(), round, beyond);
    for (const auto next : beyond) {
      if (!seen.insert(next).second) continue;
      if (is_within_reach(run, next) && roster.drawn(next, round) &&
          std::ranges::count(taken, next) == 0)
        return next;
      open.push_back(next);
    }
  }
  return std::nullopt;
}

/// The round's own graph may fall apart, as pairs do.
std::optional<node_id> any_usable(const plan& run, node_id self, messages::round_number round,
                                  const std::vector<node_id>& taken) {
  for (const auto next : state_holders(run, self)) {
    if (run.roster().drawn(next, round) && std::ranges::count(taken, next) == 0) return next;
  }
  return std::nullopt;
}

}  // namespace

bool is_within_reach(const plan& run, node_id peer) {
  const auto host = run.home->host_of(peer);
  return host == run.home->here() || (run.home->speaks_with(host) && !run.presence->gone(host));
}

std::vector<node_id> substitutes_of(const plan& run, node_id self, messages::round_number round) {
  if (!run.presence->any_gone() || run.adaptive()) return {};
  std::vector<node_id> taken;
  run.graph->sources(self, round, taken);
  const auto sources = taken.size();
  for (std::size_t i = 0; i < sources && taken.size() + 1 < run.graph->nodes(); ++i) {
    if (!run.gone(taken[i]) || !run.roster().drawn(taken[i], round)) continue;
    auto found = nearest_usable(run, self, taken[i], round, taken);
    if (!found) found = any_usable(run, self, round, taken);
    if (!found) break;
    taken.push_back(*found);
  }
  taken.erase(taken.begin(), taken.begin() + static_cast<std::ptrdiff_t>(sources));
  return taken;
}

std::vector<node_id> state_holders(const plan& run, node_id self) {
  constexpr std::size_t holders_max = 64;
  const auto& home = *run.home;
  std::vector<std::size_t> first_node(home.hosts());
  for (std::size_t host = 1; host < home.hosts(); ++host)
    first_node[host] = first_node[host - 1] + home.nodes_of(host - 1);
  std::vector<node_id> holders;
  for (std::size_t pass = 0; pass < holders_max; ++pass) {
    for (std::size_t step = 1; step <= home.hosts() && holders.size() < holders_max; ++step) {
      const auto host = (home.here() + step) % home.hosts();
      const auto count = home.nodes_of(host);
      if (pass >= count || run.options.hosts.list[host].role == host_role::observer) continue;
      const node_id peer{
          static_cast<std::uint32_t>(first_node[host] + (self.value + pass) % count)};
      if (peer != self && is_within_reach(run, peer)) holders.push_back(peer);
    }
  }
  return holders;
}

bool is_needed_by_others(const plan& run) {
  const auto& hosts = run.options.hosts;
  member_set others(hosts.list.size());
  std::size_t sites = 0;
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    others[i] = i != run.home->here() && !run.presence->gone(i);
    if (others[i] && hosts.list[i].is_site()) ++sites;
  }
  return sites < hosts.minimum ||
         (needs_majority(run) && !majority_of_hosts(run.options).is_met(others));
}

}  // namespace starling::actors
