#include "actors/simulator/invariants/healing_invariants.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "actors/core/round/resting.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {
namespace {

using messages::node_id;

/// The result of the last process of a host that has ended; null: none has.
const run_result* last_result(const run_history& history, const std::string& host) {
  const auto found = std::find_if(history.results.rbegin(), history.results.rend(),
                                  [&](const run_result& one) { return one.host == host; });
  return found == history.results.rend() ? nullptr : &*found;
}

bool has_finished(const run_history& history, const std::string& host) {
  const auto* result = last_result(history, host);
  return result != nullptr && result->succeeded();
}

std::string why_unfinished(const run_history& history, const std::string& host) {
  const auto* result = last_result(history, host);
  return "host " + host + " has not finished" +
         (result == nullptr
              ? ""
              : ": " + std::string(to_string(result->stopped_by)) + ' ' + result->detail);
}

/// The f that a state or a count must withstand in every round.
std::size_t fewest_liars(const run_history& history) {
  const auto& how = history.options.aggregation;
  if (how.byzantine_ratio > 0 || !how.changes.empty()) return 0;
  return aggregation::byzantine_max(how, history.graph->nodes());
}

/// Hosts are added and removed only at the end of the list.
std::size_t host_of(const run_history& history, node_id node) {
  std::size_t host = 0;
  for (std::size_t end = 0; host < history.options.hosts.list.size(); ++host) {
    end += history.options.hosts.list[host].nodes;
    if (node.value < end) break;
  }
  return host;
}

/// A site, and the place of a node's aggregator among those of the site's nodes.
using site_branch = std::pair<std::size_t, std::uint32_t>;

site_branch branch_of(const run_history& history, const topology& graph, node_id node) {
  const auto site = host_of(history, node);
  if (graph.aggregators() == 0) return {site, 0};
  auto first = node;
  while (first.value > 0 && host_of(history, {first.value - 1}) == site) --first.value;
  return {site, graph.parent(node).value().value - graph.parent(first).value().value};
}

struct trained_update {
  node_id sender;
  std::uint64_t round = 0;
};

/// None for any other message.
std::optional<trained_update> trained_update_in(const swarm_options& options,
                                                const messages::letter& message) {
  return std::visit(
      [&](const auto& what) -> std::optional<trained_update> {
        if constexpr (requires { what.samples.value; }) {
          double score = 0;
          if constexpr (requires { what.score.value(); }) score = what.score.value();
          if (is_trained(options, what.samples, score))
            return trained_update{message.from, what.round.value};
        }
        return std::nullopt;
      },
      message.what);
}

struct tally {
  std::set<std::tuple<node_id, node_id, std::uint64_t>> arrived;  ///< From, to, trained in round.
  std::size_t events_seen = 0;
  std::map<std::size_t, std::size_t> last_round_after;  ///< By host: after so many events.
  /// The rounds that any process has used.
  std::map<site_branch, std::set<std::uint64_t>> ever_used;
  /// By round and host: the uses in that host's last process.
  std::map<site_branch, std::map<std::uint64_t, std::set<std::size_t>>> used;
  /// By round and upper layer of a hierarchy: the hosts that have used the branch in their last
  /// process. An entry without hosts stands for an earlier process.
  std::map<site_branch, std::map<std::uint64_t, std::map<std::size_t, std::set<std::size_t>>>>
      passed;
};

std::size_t upper_layers_of(const topology& graph) {
  std::size_t layers = 0;
  for (auto above = graph.parent({0}); above; above = graph.parent(*above)) ++layers;
  return std::max<std::size_t>(layers, 1) - 1;
}

void note_branch(const run_history& history, const topology& graph, node_id branch,
                 std::uint64_t round, std::size_t user, tally& all) {
  for (node_id node{0}; node.value < graph.nodes(); ++node.value) {
    std::size_t layer = 0;
    for (auto above = graph.parent(node); above; above = graph.parent(*above), ++layer) {
      if (*above == branch) all.passed[branch_of(history, graph, node)][round][layer].insert(user);
    }
  }
}

void note_uses(const run_history& history, const topology& graph, const member_report& report,
               std::size_t user, tally& all) {
  for (std::size_t i = 0; i < report.senders.size(); ++i) {
    const auto sender = report.senders[i];
    const auto round = (i < report.trained_in.size() ? report.trained_in[i] : report.round).value;
    if (sender.value >= graph.nodes()) {
      if (round > 0) note_branch(history, graph, sender, report.round.value, user, all);
    } else if (all.arrived.contains({sender, report.member, round})) {
      const auto counted_in = graph.aggregators() > 0 ? report.round.value : round;
      all.ever_used[branch_of(history, graph, sender)].insert(counted_in);
      // A slow node may go on after its host has its result.
      if (all.events_seen <= all.last_round_after[user] || graph.aggregators() > 0)
        all.used[branch_of(history, graph, sender)][counted_in].insert(user);
    }
  }
}

tally tally_of(const run_history& history) {
  tally all;
  for (const auto& closed : history.rounds)
    all.last_round_after[closed.host] = closed.events_before;
  std::size_t ended_after = history.events.size();
  for (const auto& closed : history.rounds) {
    if (closed.report.round == history.options.rounds.max)
      ended_after = std::min(ended_after, closed.events_before);
  }
  std::map<std::size_t, const topology*> graphs;
  for (const auto& event : history.events) {
    ++all.events_seen;
    if (const auto* start = std::get_if<run_history::started>(&event.what)) {
      graphs[event.host] = start->graph.get();
      // A peer that returns after the last round may repeat it once the record has been chosen.
      if (all.events_seen > ended_after) all.last_round_after[event.host] = 0;
      for (auto& site : all.used) {
        for (auto& round : site.second) round.second.erase(event.host);
      }
      for (auto& site : all.passed) {
        for (auto& round : site.second) {
          for (auto& layer : round.second) layer.second.erase(event.host);
        }
      }
    }
    const auto counts = [&](node_id sender) {
      const auto& graph = *graphs.at(event.host);
      return sender.value < graph.nodes() &&
             (graph.aggregators() > 0 || host_of(history, sender) != event.host);
    };
    if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      const auto update = trained_update_in(history.options, in->message);
      if (!update || !counts(update->sender)) continue;
      all.arrived.emplace(update->sender, in->message.to, update->round);
    }
    const auto* report = std::get_if<member_report>(&event.what);
    if (report != nullptr && report->failure.empty())
      note_uses(history, *graphs.at(event.host), *report, event.host, all);
  }
  return all;
}

/// A voter that restarts has forgotten its votes. With more than f that are lost or have restarted
/// in one round, the others cannot tell whether it was decided, and must not decide it again.
bool exceeds_faulty_voters(const run_history& history,
                           const std::map<std::string, messages::duration>& back_at) {
  const auto& o = history.options;
  if (o.coordination.mode != coordination_mode::vote) return false;
  const auto gives_up = [](const auto& event) {
    const auto* report = std::get_if<member_report>(&event.what);
    return report != nullptr && report->what == member_report::kind::quorum_lost;
  };
  const auto given_up_at = static_cast<std::size_t>(std::ranges::find_if(history.events, gives_up) -
                                                    history.events.begin());
  std::uint64_t decided = 0;
  std::size_t first_event = 0;  // of the round after it
  for (const auto& closed : history.rounds) {
    if (closed.report.round <= decided || closed.events_before > given_up_at) continue;
    decided = closed.report.round;
    first_event = closed.events_before;
  }
  if (decided >= o.rounds.max) return false;
  std::set<node_id> faulty;
  for (const auto& event : std::span(history.events).subspan(first_event)) {
    if (const auto* restart = std::get_if<run_history::restarted>(&event.what))
      faulty.insert(restart->member);
  }
  std::size_t voters = 0;
  for (node_id node{0}; node.value < o.nodes; ++node.value) {
    const auto& host = o.hosts.list[host_of(history, node)];
    if (host.is_seat()) continue;
    ++voters;
    if (!back_at.contains(host.name)) faulty.insert(node);
  }
  return faulty.size() > o.coordination.byzantine.value_or((voters - 1) / 3);
}

}  // namespace

void check_progress(const run_history& history,
                    const std::map<std::string, messages::duration>& back_at,
                    invariant_checks& checks) {
  constexpr auto time_to_connect = std::chrono::seconds(8);
  std::uint64_t last_round = history.options.rounds.max;
  std::uint64_t last_closed = 0;  // a new root skips secure rounds, which may be the last
  for (const auto& closed : history.rounds)
    last_closed = std::max(last_closed, closed.report.round);
  for (const auto& result : history.results) {
    if (result.succeeded()) last_round = std::min({last_round, result.rounds, last_closed});
  }
  auto ended_at = messages::duration::max();
  for (const auto& closed : history.rounds) {
    if (closed.report.round >= last_round) ended_at = std::min(ended_at, closed.at);
  }
  const bool has_lost_quorum =
      exceeds_faulty_voters(history, back_at) &&
      std::ranges::count(history.results, stop_reason::quorum_lost, &run_result::stopped_by) > 0;
  for (const auto& [host, at] : back_at) {
    if (at.count() > 0 && at + time_to_connect > ended_at) continue;
    const auto& name = host;
    const auto* result = last_result(history, name);
    const bool has_given_up = has_lost_quorum && result != nullptr &&
                              (result->stopped_by == stop_reason::quorum_lost ||
                               result->stopped_by == stop_reason::hosts_gone);
    checks.check(invariant::progress, has_finished(history, name) || has_given_up,
                 [&] { return why_unfinished(history, name); });
  }
}

void check_lost_training(const run_history& history, invariant_checks& checks) {
  const auto& o = history.options;
  if (history.graph->aggregators() > 0 || o.rounds.mode == round_mode::asynchronous ||
      o.coordination.mode == coordination_mode::vote ||
      !std::holds_alternative<objective::none>(o.objective))
    return;
  struct node_state {
    std::uint64_t round = 0;                      ///< That its model is of.
    std::map<node_id, std::uint64_t> furthest{};  ///< The latest state that each has sent it.
  };
  std::map<node_id, node_state> nodes;
  std::map<std::size_t, std::uint64_t> resumed;
  const auto vouchers = fewest_liars(history) + 1;
  for (const auto& event : history.events) {
    const auto state_of = [&](node_id id) -> node_state& { return nodes[id]; };
    if (const auto* start = std::get_if<run_history::started>(&event.what)) {
      resumed[event.host] = start->resumed.value;
    } else if (const auto* restart = std::get_if<run_history::restarted>(&event.what)) {
      state_of(restart->member) = {resumed[event.host]};
    } else if (const auto* report = std::get_if<member_report>(&event.what)) {
      auto& round = state_of(report->member).round;
      if (report->what != member_report::kind::quorum_lost)
        round = std::max(round, report->round.value);
      if (report->what == member_report::kind::away) round = o.rounds.max;  // a fault keeps it out
    } else if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      auto& furthest = state_of(in->message.to).furthest[in->message.from];
      if (const auto* update = std::get_if<messages::model_update>(&in->message.what))
        furthest = std::max(furthest, update->round.value);
      const auto* state = std::get_if<messages::model_snapshot>(&in->message.what);
      if (state != nullptr && !state->model.empty())
        furthest = std::max(furthest, state->round.value + 1);
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      const auto* update = std::get_if<messages::model_update>(&out->message.what);
      if (update == nullptr || !history.is_honest(out->message.from)) continue;
      auto& own = state_of(out->message.from);
      // A node may leave out a single round that the others have closed without it.
      const auto round = update->round.value;
      const auto senders =
          std::ranges::count_if(own.furthest, [&](const auto& one) { return one.second >= round; });
      checks.check(invariant::no_lost_training,
                   round <= own.round + 2 || std::cmp_greater_equal(senders, vouchers), [&] {
                     return "node " + std::to_string(out->message.from.value) +
                            " contributes to round " + std::to_string(round) +
                            " from the state of round " + std::to_string(own.round);
                   });
      own.round = std::max(own.round, round - 1);
    }
  }
}

void check_counts(const run_history& history, invariant_checks& checks) {
  const auto& o = history.options;
  const bool is_tree = history.graph->aggregators() > 0;
  const bool is_asynchronous = o.rounds.mode == round_mode::asynchronous;
  // A secure sum hides its senders, and an asynchronous root numbers the rounds by itself.
  if (history.buckets || (is_tree && is_asynchronous)) return;
  auto all = tally_of(history);
  const auto upper_layers = upper_layers_of(*history.graph);
  const auto doubted = history.graph->kind() == "mesh" ? history.graph->nodes() / 2 : 0;
  for (const auto& result : history.results) {
    if (!result.succeeded() || !result.agreed) continue;
    const auto& record = result.agreed->record;
    const auto weight_of = [&](const std::set<std::size_t>& users) {
      std::size_t weight = 0;
      for (const auto host : users) {
        const bool has_signed = host < record.sites.size() && host < o.hosts.list.size() &&
                                record.sites[host].state == "finished" &&
                                !o.hosts.list[host].is_seat() &&
                                has_finished(history, record.sites[host].host);
        if (has_signed) weight += is_tree ? 1 : o.hosts.list[host].nodes;
      }
      return weight;
    };
    const auto is_site = [](const host_options& host) { return host.nodes > 0; };
    for (std::size_t site = 0;
         site < record.sites.size() && std::ranges::count_if(o.hosts.list, is_site) > 1; ++site) {
      std::set<std::uint64_t> possible;
      std::set<std::uint64_t> certain;
      const auto is_known = [&](const auto& layer) { return weight_of(layer.second) > 0; };
      for (const auto& [branch, rounds] : all.ever_used) {
        if (branch.first != site) continue;
        for (const auto round : rounds) {
          const auto& above = all.passed[branch][round];
          if (round > record.rounds || above.size() < upper_layers) continue;
          possible.insert(round);
          if (weight_of(all.used[branch][round]) > doubted && std::ranges::all_of(above, is_known))
            certain.insert(round);
        }
      }
      const auto most = possible.size();
      const auto least = certain.size();
      const auto count = record.sites[site].rounds;
      checks.check(invariant::true_counts, least <= count && count <= most, [&] {
        return "host " + result.host + " signs " + std::to_string(count) + " rounds of " +
               record.sites[site].host + ", and the tally is from " + std::to_string(least) +
               " to " + std::to_string(most);
      });
    }
  }
}

void check_gentle_stop(const run_history& stopped, const run_history& killed,
                       const std::set<std::string>& hosts, invariant_checks& checks) {
  for (const auto& host : hosts) {
    if (!has_finished(killed, host)) continue;
    checks.check(invariant::gentle_stop, has_finished(stopped, host), [&] {
      return why_unfinished(stopped, host) + ", and it does if the others are killed";
    });
  }
}

}  // namespace starling::actors
