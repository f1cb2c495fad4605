#include "actors/network/agreement/record_choice.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "aggregation/kernels/squared_distances.hpp"

namespace starling::actors {

namespace {

/// The largest value that hosts of more than `liars` weight have reached.
std::uint64_t backed_value(std::vector<std::pair<std::uint64_t, std::size_t>> claims,
                           std::size_t liars) {
  std::sort(claims.begin(), claims.end(), std::greater());
  for (const auto& [value, weight] : claims) {
    if (weight > liars) return value;
    liars -= weight;
  }
  return 0;
}

}  // namespace

std::size_t total_weight(std::span<const host_statement> all) {
  std::size_t total = 0;
  for (const auto& one : all) total += one.weight;
  return total;
}

std::size_t liars_among(const plan& run, std::span<const host_statement> all) {
  return std::min(run.liars_tolerated({run.options.rounds.max}),
                  (std::max<std::size_t>(total_weight(all), 1) - 1) / 2);
}

std::optional<agreed_record> backed_record(std::span<const host_statement> all, std::size_t liars,
                                           bool whole) {
  std::map<std::string, host_statement> groups;
  for (const auto& one : all) {
    const auto& r = *one.record;
    auto& group = groups[record_bytes(
        whole ? r : agreed_record{{}, r.model_hash, r.rounds, r.best_round, r.stopped_by})];
    if (group.record == nullptr) group = {one.host, 0, &r};
    group.weight += one.weight;
  }
  // A liar can tip a narrow lead either way at different hosts, so only a clear lead counts.
  const auto lead = [&, total = total_weight(all)](const host_statement& group) {
    return liars == 0 || group.weight + liars >= total ? group.weight : 0;
  };
  const host_statement* chosen = nullptr;
  for (const auto& entry : groups) {
    const auto& group = entry.second;
    if (group.weight > liars && (chosen == nullptr || lead(group) > lead(*chosen))) chosen = &group;
  }
  return chosen == nullptr ? std::nullopt : std::optional(*chosen->record);
}

agreed_record middle_record(std::vector<host_statement> all) {
  std::ranges::stable_sort(all, {}, [](const host_statement& one) { return one.record->rounds; });
  return *all.at(all.size() / 2).record;
}

bool is_within_reach(const messages::tensor& other, const messages::tensor& own,
                     const messages::tensor& start, double share_of_rounds) {
  if (own.empty() || other.size() != own.size()) return false;
  const auto distance_to = [&](std::span<const float> point) {
    const aggregation::kernels::rows one{{own.values().data()}, own.size()};
    const aggregation::kernels::in_order alone;
    return std::sqrt(aggregation::kernels::squared_distances_to(one, point, alone).front());
  };
  const auto trained =
      distance_to(start.size() == own.size() ? start.values() : std::span<const float>());
  return distance_to(other.values()) * share_of_rounds <= 2 * trained;
}

std::vector<site_record> merged_sites(const plan& run, std::span<const host_statement> reports,
                                      std::uint64_t rounds) {
  // Only in a mesh does every host see every update. In a tree, the host above a site counts,
  // and tells the root.
  const auto liars = run.graph->kind() == "mesh" ? liars_among(run, reports) : 0;
  std::vector<site_record> sites;
  messages::node_id first{0};
  for (const auto& host : run.options.hosts.list) {
    const auto number = sites.size();
    const auto above = host.nodes > 0 ? run.graph->parent(first) : std::nullopt;
    first.value += static_cast<std::uint32_t>(host.nodes);
    std::vector<std::pair<std::uint64_t, std::size_t>> counts;
    const agreed_record* own = nullptr;
    for (const auto& one : reports) {
      if (one.host == number) own = one.record;
      if (above && one.host != run.home->host_of(*above) && one.host != run.home->root()) continue;
      const auto& seen = one.record->sites[number];
      const auto weight = run.graph->aggregators() > 0 ? 1 : one.weight;
      counts.emplace_back(host.nodes > 0 ? seen.rounds : 0, weight);
    }
    sites.push_back({host.name, host.peer, std::min(rounds, backed_value(counts, liars)),
                     own != nullptr ? "finished" : "absent",
                     own != nullptr && !has_one_model(run) ? own->model_hash : ""});
  }
  return sites;
}

}  // namespace starling::actors
