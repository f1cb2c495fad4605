#include "deploy/server/live/swarm_view.hpp"

#include <array>
#include <utility>

#include "actors/core/reports/public_figures.hpp"
#include "deploy/report/figures/node_names.hpp"

namespace starling::deploy {

namespace {

web_json by_reason(const refusal_counts& counts) {
  auto all = web_json::object();
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const auto why = static_cast<messages::refusal>(i);
    if (counts[i] > 0 && is_refusal(why)) all[std::string(to_string(why))] = counts[i];
  }
  return all;
}

}  // namespace

void swarm_view::closed(round_report round) {
  if (hides_local_figures) round = actors::without_local_figures(std::move(round));
  auto& all = known.result;
  all.rounds = round.round;
  all.bytes_sent += round.bytes;
  if (!std::isnan(round.loss))
    std::tie(all.loss, all.accuracy) = std::pair(round.loss, round.accuracy);
  for (std::size_t i = 0; i < refused.size(); ++i) refused[i] += round.refused[i];
  rejected += round.rejected();
  nodes.resize(std::max(nodes.size(), round.counted.size()));
  hosts = std::exchange(round.hosts, {});
  if (!hosts.empty() && all.nodes <= counted_nodes_max) nodes.resize(all.nodes);
  // Where few count in any one round, as under a median of many, a round says little of the others.
  double unevenness = 0;
  for (const auto& one : round.counted) unevenness += one.equal > 0 ? one.share * one.counted() : 0;
  const double rate = 0.15 / std::max(1.0, unevenness);
  for (std::size_t i = 0; i < round.counted.size(); ++i) {
    if (round.counted[i].equal > 0)
      nodes[i] = {round.round, std::lerp(nodes[i].counted, round.counted[i].influence(), rate)};
  }
  round.counted = std::vector<counted_node>();
  round.positions = std::vector<float>();
  if (all.per_round.size() == rounds_kept)
    all.per_round.erase(all.per_round.begin(), all.per_round.begin() + rounds_kept / 8);
  all.per_round.push_back(std::move(round));
}

std::size_t swarm_view::host_of(std::size_t node) const {
  const auto& groups = known.result.groups;
  std::size_t host = 0;
  while (host < host_count && node >= groups[host].first + groups[host].count) ++host;
  return host;
}

const char* swarm_view::state_of(std::size_t node) const {
  const auto& one = nodes[node];
  const auto& all = known.result;
  const bool heard = one.last_heard > 0 && one.last_heard + 3 > all.rounds;
  if (const auto host = host_of(node); host < hosts.size()) {
    if (hosts[host] == host_state::banned) return "banned";
    if (hosts[host] == host_state::free_seat) return "free";
    if (hosts[host] == host_state::disconnected) return "gone";
    if (!heard) return hosts[host] == host_state::self ? "there" : "connected";
  }
  if (!heard) return "gone";
  // Particles follow the best claim: that the others have no weight says nothing about them.
  const bool particles = !all.per_round.empty() && all.per_round.back().evaluations > 0;
  return !particles && one.counted < counted_run::kept_out_below ? "kept_out" : "there";
}

web_json swarm_view::summary() const {
  const auto& all = known.result;
  double seconds = 0, count = 0;
  for (auto one = all.per_round.rbegin(); one != all.per_round.rend() && count < 20; ++one, ++count)
    seconds += one->seconds;
  web_json out = {{"state", state},
                  {"detail", all.detail},
                  {"name", all.name},
                  {"host", all.host},
                  {"nodes", all.nodes},
                  {"round", all.rounds},
                  {"rounds_max", rounds_max},
                  {"loss", all.loss},
                  {"accuracy", all.accuracy},
                  {"rounds_per_second", seconds > 0 ? count / seconds : 0},
                  {"bytes_sent", all.bytes_sent},
                  {"refused", by_reason(refused)}};
  if (!all.per_round.empty() && !std::isnan(all.per_round.back().epsilon)) {
    out["epsilon"] = all.per_round.back().epsilon;
    out["private"] = !all.per_round.back().seeded_noise;
  }
  return out;
}

web_json swarm_view::members() const {
  auto all = web_json::array();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    all.push_back({{"node", i},
                   {"state", state_of(i)},
                   {"counted", nodes[i].counted},
                   {"last_heard", nodes[i].last_heard}});
    const auto host = host_of(i);
    if (host < host_count) all.back()["host"] = known.result.groups[host].name;
    if (auto name = group_name(known.result, i); !name.empty()) all.back()["name"] = name;
    // How many examples another host has of its own is not known here.
    const bool here = host >= hosts.size() || hosts[host] == host_state::self;
    if (i < known.examples.size() && (here || known.examples[i] > 0)) {
      all.back()["examples"] = known.examples[i];
    }
  }
  return all;
}

web_json swarm_view::host_list() const {
  constexpr std::array names = {"self",         "connected", "indirect",
                                "disconnected", "banned",    "free_seat"};
  auto all = web_json::array();
  for (std::size_t i = 0; i < hosts.size() && i < host_count; ++i) {
    const auto& group = known.result.groups[i];
    all.push_back({{"host", group.name},
                   {"state", names[static_cast<std::size_t>(hosts[i])]},
                   {"nodes", node_range(group)}});
  }
  return all;
}

web_json swarm_view::rounds() const {
  auto all = web_json::array();
  for (const auto& r : known.result.per_round) {
    all.push_back({{"round", r.round},
                   {"loss", r.loss},
                   {"accuracy", r.accuracy},
                   {"accepted", r.accepted},
                   {"refused", by_reason(r.refused)},
                   {"seconds", r.seconds},
                   {"bytes", r.bytes},
                   {"metrics", r.metrics}});
  }
  return all;
}

}  // namespace starling::deploy
