#include "actors/core/swarm/monitor/counted_shares.hpp"

#include <algorithm>

namespace starling::actors {

using messages::node_id;
using messages::refusal;

namespace {

/// Whose proposal was refused before any rule saw it.
bool unusable(refusal why) {
  return why == refusal::non_finite || why == refusal::wrong_shape || why == refusal::too_stale;
}

}  // namespace

void round_shares::add(const member_report& report, const topology& graph) {
  if (report.counted.empty()) return;
  combination made_of = report.counted;
  for (const auto& r : report.refused) {
    if (!unusable(r.why)) continue;
    const auto same = [&](const counted_proposal& c) { return c.peer == r.peer; };
    if (std::ranges::none_of(made_of, same)) made_of.push_back({r.peer, 0});
  }
  ++combinations_;
  if (graph.aggregators() > 0) {
    branches_.emplace_back(report.member, std::move(made_of));
    return;
  }
  sums_.resize(graph.nodes());
  spread(made_of, {1, 1, 1}, graph, sums_);
}

/// `whole`: what the combination is worth itself.
void round_shares::spread(const combination& made_of, counted_node whole, const topology& graph,
                          std::vector<counted_node>& out) const {
  const auto count = static_cast<double>(made_of.size());
  for (const auto& c : made_of) {
    const double weight = c.weight > 0 ? static_cast<double>(c.weight) : 1 / count;
    const counted_node part{whole.share * static_cast<double>(c.share), whole.equal / count,
                            whole.weighted * weight};
    if (c.peer.value < out.size()) {
      out[c.peer.value].share += part.share;
      out[c.peer.value].equal += part.equal;
      out[c.peer.value].weighted += part.weighted;
      continue;
    }
    const auto below = std::ranges::find(branches_, c.peer, [](const auto& b) { return b.first; });
    if (below != branches_.end()) spread(below->second, part, graph, out);
  }
}

std::vector<counted_node> round_shares::mean(const topology& graph) const {
  if (combinations_ == 0) return {};
  if (graph.aggregators() == 0) {
    auto out = sums_;
    for (auto& node : out) {
      node.share /= static_cast<double>(combinations_);
      node.equal /= static_cast<double>(combinations_);
      node.weighted /= static_cast<double>(combinations_);
    }
    return out;
  }
  const auto root = std::ranges::find_if(
      branches_, [&](const auto& b) { return !graph.parent(b.first).has_value(); });
  if (root == branches_.end()) return {};
  std::vector<counted_node> out(graph.nodes());
  spread(root->second, {1, 1, 1}, graph, out);
  return out;
}

void run_shares::add(std::vector<counted_node>& to, std::span<const counted_node> what) {
  if (what.empty()) return;
  to.resize(what.size());
  for (std::size_t i = 0; i < what.size(); ++i) {
    to[i].share += what[i].share;
    to[i].equal += what[i].equal;
    to[i].weighted += what[i].weighted;
  }
}

void run_shares::add(std::span<const counted_node> round) {
  add(sums_, round);
  if (!round.empty()) ++counted_;
  if (places_.empty() || places_.back().rounds == rounds_each_) {
    if (places_.size() == counted_run::places_max) merge_neighbours();
    places_.emplace_back();
  }
  place& now = places_.back();
  add(now.sums, round);
  ++now.rounds;
}

void run_shares::merge_neighbours() {
  for (std::size_t i = 0; 2 * i < places_.size(); ++i) {
    place merged = std::move(places_[2 * i]);
    add(merged.sums, places_[2 * i + 1].sums);
    merged.rounds += places_[2 * i + 1].rounds;
    places_[i] = std::move(merged);
  }
  places_.resize(places_.size() / 2);
  rounds_each_ *= 2;
}

counted_run run_shares::result() const {
  counted_run out;
  out.rounds_each = rounds_each_;
  out.mean = sums_;
  for (auto& node : out.mean) {
    node.share /= static_cast<double>(counted_);
    node.equal /= static_cast<double>(counted_);
    node.weighted /= static_cast<double>(counted_);
  }
  out.over_rounds.resize(out.mean.size());
  for (std::size_t i = 0; i < out.over_rounds.size(); ++i) {
    for (const place& p : places_) {
      const auto node = i >= p.sums.size() ? counted_node{} : p.sums[i];
      out.over_rounds[i].push_back(static_cast<float>(node.counted()));
    }
  }
  return out;
}

}  // namespace starling::actors
