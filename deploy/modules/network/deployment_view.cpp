#include "deploy/modules/network/deployment_view.hpp"

#include <algorithm>
#include <utility>

#include "actors/network/host/settings/host_counters.hpp"

namespace starling::deploy {

deployment_view::deployment_view(const actors::plan& run,
                                 std::span<const optimizers::member_examples> tables)
    : hosts_(run.options.hosts.list),
      here_(run.home ? run.home->here() : 0),
      counters_(run.between_hosts),
      labels_(run, tables) {}

void deployment_view::describe(run_result& result) const {
  if (counters_) result.host = hosts_[here_].name;
  labels_.describe(result);
}

host_state deployment_view::state_of(std::size_t host) const {
  if (host == here_) return host_state::self;
  const auto& one = counters_->each[host];
  if (one.banned != 0) return host_state::banned;
  if (one.connected != 0) return host_state::connected;
  if (one.direct) return one.seat ? host_state::free_seat : host_state::disconnected;
  const auto& name = hosts_[here_].gateway.empty() ? hosts_[host].gateway : hosts_[here_].gateway;
  const auto is_open_gateway = [&](const auto& h) { return h.name == name && h.connected != 0; };
  return std::ranges::any_of(counters_->each, is_open_gateway) ? host_state::indirect
                                                               : host_state::disconnected;
}

deployment_view::round_listener deployment_view::completing(round_listener next) {
  return [this, next = std::move(next)](const round_report& closed) {
    auto round = closed;
    complete(round);
    if (next) next(round);
  };
}

void deployment_view::complete(round_report& round) {
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const auto state = round.hosts.emplace_back(state_of(i));
    if (state == host_state::connected || state == host_state::indirect) {
      round.live_elsewhere += hosts_[i].nodes;
    }
  }
  if (round.search) round.live_elsewhere = 0;  // its coordinator has counted all workers
  round.live_nodes += round.live_elsewhere;
  if (const auto slowest = counters_->slowest.load(); slowest < counters_->each.size())
    round.slowest_host = counters_->each[slowest].name;
  const auto sent = counters_->bytes_sent.load();
  round.bytes_encoded = std::exchange(round.bytes, sent - bytes_before_);
  bytes_before_ = sent;
  rounds_[round.round] = {round.bytes, round.live_nodes};
}

void deployment_view::complete(run_result& result) const {
  describe(result);
  if (!counters_) return;
  const auto sent = result.between_hosts.find("bytes_sent");
  result.bytes_encoded =
      std::exchange(result.bytes_sent, sent == result.between_hosts.end() ? 0 : sent->second);
  for (auto& round : result.per_round) {
    const auto found = rounds_.find(round.round);
    if (found == rounds_.end()) continue;
    round.bytes = found->second.bytes;
    round.live_nodes = found->second.live_nodes;
  }
  explain_bans(result);
}

/// A run that ends for lack of hosts, or alone, because of bans is no success.
void deployment_view::explain_bans(run_result& result) const {
  std::string names;
  bool by_all = true;
  for (const auto& one : counters_->each) {
    if (one.bans_this_host == 0) {
      by_all = by_all && (!one.direct || one.seat);
      continue;
    }
    if (!names.empty()) names += ", ";
    names += one.name;
  }
  const bool too_few =
      result.stopped_by == stop_reason::hosts_gone || result.stopped_by == stop_reason::quorum_lost;
  if (names.empty() || !(by_all || too_few)) return;
  result.stopped_by = stop_reason::banned;
  result.detail = "this host is banned by " + names + "; the reason is logged there";
}

}  // namespace starling::deploy
