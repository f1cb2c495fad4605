// Hosts that are stopped together agree on a model as they do at the end of a run.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <vector>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/plan/quorum.hpp"
#include "actors/network/agreement/run_agreement.hpp"

namespace starling::actors {

using messages::time_point;

namespace {

/// How long a host waits to hear that the others stop too. Those that go on wait for its update
/// meanwhile, and must not miss a deadline for it.
messages::duration stop_grace(const round_options& rounds) {
  constexpr messages::duration grace_max = std::chrono::seconds(1);
  if (rounds.deadline.count() == 0) return grace_max;
  return std::min<messages::duration>(grace_max, rounds.deadline / 2);
}

/// Whether the hosts that are there can speak for the swarm.
bool are_enough_present(const plan& run, const host_table& hosts) {
  weighted_quorum sites{.weights = std::vector<std::size_t>(hosts.size()), .tie = tie_rule::fails};
  member_set present(hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    sites.weights[i] = hosts.weight(i);
    present[i] = i == run.home->here() || (hosts.is_reachable(i) && !hosts[i].stopped);
  }
  const bool has_root = run.graph->aggregators() == 0 || present[run.home->root()];
  return has_root && std::ranges::count(present, true) > 1 && sites.is_met(present);
}

}  // namespace

bool run_agreement::announce_stop(time_point now) {
  constexpr int steps_max = 3;  // a service manager would end a longer stop
  auto& presence = *plan_->presence;
  const bool has_one_result = agrees_on_model(*plan_) || plan_->search;
  if (own_.stopped_by != stop_reason::interrupted || own_.rounds == 0 || !has_one_result ||
      plan_->options.hosts.list[here_].is_seat() || presence.changes_list || presence.held() ||
      !are_enough_present(*plan_, hosts_))
    return false;
  // Later rounds would be in no checkpoint, and would spend the budget of a private run.
  presence.hold(true, lookout::agreement);
  hosts_.send({.what = agreement_message::stopping});
  phase_ = phase::stopping;
  due_ = now + stop_grace(plan_->options.rounds);
  stop_ends_at_ = now + steps_max * plan_->options.hosts.finish_within;
  return true;
}

bool run_agreement::goes_on(std::size_t host) const {
  return is_stopping() && !hosts_[host].is_stopping;
}

void run_agreement::await_stops(time_point now) {
  if (!is_stopping() || done()) return;
  if (aborted_ || now >= stop_ends_at_) {
    if (phase_ < phase::evaluating) return withdraw();
    aborted_ = true;  // the model is agreed, and only figures are missing
  }
  if (phase_ != phase::stopping) return;
  bool all_stop = true;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const bool decides =
        hosts_.weight(i) > 0 || (plan_->graph->aggregators() > 0 && plan_->home->root() == i);
    if (decides && hosts_.is_reachable(i) && !hosts_[i].stopped && goes_on(i)) all_stop = false;
  }
  if (!are_enough_present(*plan_, hosts_) || (!all_stop && now >= due_)) return withdraw();
  if (!all_stop) return;
  phase_ = phase::reporting;
  due_ = now + plan_->options.hosts.finish_within;
}

}  // namespace starling::actors
