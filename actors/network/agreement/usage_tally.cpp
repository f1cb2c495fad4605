#include "actors/network/agreement/usage_tally.hpp"

#include <algorithm>

namespace starling::actors {

namespace {

/// Asynchronous aggregators number their rounds by themselves, so only the lowest ones count.
std::size_t counted_layers(const plan& run) {
  if (run.graph->aggregators() == 0 || run.options.rounds.mode == round_mode::asynchronous)
    return 1;
  std::size_t layers = 0;
  for (auto above = run.graph->parent({0}); above; above = run.graph->parent(*above)) ++layers;
  return layers;
}

round_set intersection_of(const round_set& a, const round_set& b) {
  return a.without(a.without(b));
}

}  // namespace

usage_tally::usage_tally(std::shared_ptr<const plan> shared)
    : plan_(std::move(shared)),
      layers_(counted_layers(*plan_)),
      groups_(groups_in(*plan_)),
      known_(layers_ * groups_.size()),
      claims_(known_.size()) {}

std::vector<usage_tally::node_group> usage_tally::groups_in(const plan& run) {
  std::vector<node_group> groups(run.home->hosts());
  const bool has_branches = counted_layers(run) > 1;
  std::uint32_t first = 0;
  for (std::size_t site = 0; site < run.home->hosts(); ++site) {
    groups[site] = {site, {first}};
    const auto end = first + static_cast<std::uint32_t>(run.home->nodes_of(site));
    for (auto node = first + 1; has_branches && node < end; ++node) {
      if (run.graph->parent({node}) != run.graph->parent({node - 1}))
        groups.push_back({site, {node}});
    }
    first = end;
  }
  return groups;
}

std::vector<std::size_t> usage_tally::groups_of(std::size_t site) const {
  std::vector<std::size_t> found{site};
  const auto others = std::span(groups_).subspan(plan_->home->hosts());
  for (auto one = std::ranges::lower_bound(others, site, {}, &node_group::site);
       one != others.end() && one->site == site; ++one)
    found.push_back(plan_->home->hosts() + static_cast<std::size_t>(one - others.begin()));
  return found;
}

std::size_t usage_tally::group_of(messages::node_id node) const {
  const auto site = plan_->home->host_of(node);
  const auto others = std::span(groups_).subspan(plan_->home->hosts());
  const auto before = static_cast<std::size_t>(
      std::ranges::upper_bound(others, node, {}, &node_group::first) - others.begin());
  return before > 0 && others[before - 1].site == site ? plan_->home->hosts() + before - 1 : site;
}

void usage_tally::add(std::size_t entry, const round_set& rounds) {
  const auto added = rounds.without(known_[entry]);
  if (known_[entry].insert(added)) news_[entry].insert(added);
}

void usage_tally::add_branch(messages::node_id branch, std::uint64_t round) {
  if (layers_ == 1) return;
  // Each layer of a tree is numbered in order, so the members below a branch are a range.
  auto first = branch;
  auto last = branch;
  std::size_t layer = 0;
  for (std::vector<messages::node_id> linked; first.value >= plan_->graph->nodes(); ++layer) {
    plan_->graph->sources(first, {round}, linked);
    first = linked.front();
    plan_->graph->sources(last, {round}, linked);
    last = linked[linked.size() - 2];  // the last link leads to the parent
  }
  round_set used;
  used.insert(round, round);
  for (auto site = plan_->home->host_of(first); site <= plan_->home->host_of(last); ++site) {
    for (const auto group : groups_of(site)) {
      if (first <= groups_[group].first && groups_[group].first <= last)
        add(entry_of(group, layer), used);
    }
  }
}

void usage_tally::confirm(std::size_t site, std::uint64_t round) {
  const auto claimed = claims_[site].find(site);
  if (claimed == claims_[site].end()) return;
  round_set repeated;
  repeated.insert(round, round);
  add(site, intersection_of(repeated, claimed->second));
}

round_set usage_tally::whole_paths(std::size_t site,
                                   const std::function<round_set(std::size_t)>& known) const {
  round_set all;
  for (const auto group : groups_of(site)) {
    auto rounds = known(group);
    for (std::size_t layer = 1; layer < layers_; ++layer)
      rounds = intersection_of(rounds, known(entry_of(group, layer)));
    all.insert(rounds);
  }
  return all;
}

round_set usage_tally::rounds_of(std::size_t site) const {
  return whole_paths(site, [this](std::size_t entry) { return known_[entry]; });
}

/// In gossip or a ring a single host may have seen an update, so nobody could back its word.
std::size_t usage_tally::doubted() const {
  if (plan_->graph->aggregators() == 0 && plan_->graph->kind() != "mesh") return 0;
  return plan_->live.rules->at({plan_->options.rounds.max})->byzantine(plan_->graph->nodes());
}

bool usage_tally::is_trusted(std::size_t host, std::size_t entry) const {
  const auto& home = *plan_->home;
  const auto& [site, first] = groups_[entry % groups_.size()];
  if (doubted() == 0 || (plan_->graph->aggregators() > 0 && host == home.root())) return true;
  auto above = home.nodes_of(site) > 0 ? plan_->graph->parent(first) : std::nullopt;
  for (auto layer = entry / groups_.size(); above && layer > 0; --layer)
    above = plan_->graph->parent(*above);
  return above && !home.moves_with_root(*above) && home.first_host_of(*above) == host;
}

void usage_tally::hear(std::size_t host, std::span<const site_usage> claimed, bool is_whole) {
  const auto& hosts = plan_->options.hosts.list;
  if (hosts[host].is_seat() && doubted() > 0) return;
  for (const auto& [entry, rounds] : claimed) {
    if (entry >= known_.size() || rounds.last() > plan_->options.rounds.max) continue;
    if (is_trusted(host, entry)) {
      add(entry, rounds);
      continue;
    }
    auto& all = claims_[entry];
    if (is_whole) all.erase(host);
    all[host].insert(rounds);
    std::vector<round_set::weighted> weighted;
    for (auto& [claimant, open] : all) {
      open = open.without(known_[entry]);
      weighted.push_back({&open, hosts[claimant].nodes});
    }
    add(entry, round_set::backed_by(weighted, doubted()));
  }
}

std::vector<site_usage> usage_tally::all() const {
  std::vector<site_usage> entries;
  for (std::uint32_t entry = 0; entry < known_.size(); ++entry) {
    if (!known_[entry].empty()) entries.push_back({entry, known_[entry]});
  }
  return entries;
}

std::uint64_t usage_tally::count(std::size_t site, std::span<const claim> reports,
                                 std::uint64_t last_round) const {
  const auto backed = [&](std::size_t entry) {
    std::vector<round_set::weighted> claims;
    std::size_t total = 0;
    for (const auto& [weight, used] : reports) {
      total += weight;
      const auto found = std::ranges::lower_bound(used, entry, {}, &site_usage::host);
      if (found != used.end() && found->host == entry) claims.push_back({&found->rounds, weight});
    }
    return round_set::backed_by(claims,
                                std::min(doubted(), (std::max<std::size_t>(total, 1) - 1) / 2));
  };
  return whole_paths(site, backed).count(last_round);
}

}  // namespace starling::actors
