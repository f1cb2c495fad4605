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
      known_(layers_ * plan_->home->hosts()),
      claims_(known_.size()) {}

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
  for (auto site = plan_->home->host_of(first); site <= plan_->home->host_of(last); ++site)
    add(entry_of(site, layer), used);
}

void usage_tally::confirm(std::size_t site, std::uint64_t round) {
  const auto claimed = claims_[site].find(site);
  if (claimed == claims_[site].end()) return;
  round_set repeated;
  repeated.insert(round, round);
  add(site, intersection_of(repeated, claimed->second));
}

round_set usage_tally::rounds_of(std::size_t site) const {
  auto rounds = known_[site];
  for (std::size_t layer = 1; layer < layers_; ++layer)
    rounds = intersection_of(rounds, known_[entry_of(site, layer)]);
  return rounds;
}

/// In gossip or a ring a single host may have seen an update, so nobody could back its word.
std::size_t usage_tally::doubted() const {
  if (plan_->graph->aggregators() == 0 && plan_->graph->kind() != "mesh") return 0;
  return plan_->live.rules->at({plan_->options.rounds.max})->byzantine(plan_->graph->nodes());
}

bool usage_tally::is_trusted(std::size_t host, std::size_t entry) const {
  const auto& home = *plan_->home;
  const auto site = entry % home.hosts();
  if (doubted() == 0 || (plan_->graph->aggregators() > 0 && host == home.root())) return true;
  messages::node_id first{0};
  for (std::size_t before = 0; before < site; ++before)
    first.value += static_cast<std::uint32_t>(home.nodes_of(before));
  auto above = home.nodes_of(site) > 0 ? plan_->graph->parent(first) : std::nullopt;
  for (auto layer = entry / home.hosts(); above && layer > 0; --layer)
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
  auto rounds = backed(site);
  for (std::size_t layer = 1; layer < layers_; ++layer)
    rounds = intersection_of(rounds, backed(entry_of(site, layer)));
  return rounds.count(last_round);
}

}  // namespace starling::actors
