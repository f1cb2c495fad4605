#include "actors/simulator/invariants/promise_invariants.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/round/resting.hpp"
#include "actors/simulator/invariants/healing_invariants.hpp"
#include "actors/simulator/invariants/life_cycle_invariants.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::actors {

namespace {

/// The message of an honest node that an event has sent; null for other events.
const messages::letter* sent_by_honest_node(const run_history& history,
                                            const run_history::event& event) {
  const auto* out = std::get_if<run_history::sent>(&event.what);
  if (out == nullptr || out->message.from.value >= history.options.nodes) return nullptr;
  return history.is_honest(out->message.from) ? &out->message : nullptr;
}

std::set<std::string> lying_hosts(const run_history& history) {
  std::set<std::string> lying;
  std::uint32_t node = 0;
  for (const auto& host : history.options.hosts.list) {
    for (std::size_t i = 0; i < host.nodes; ++i) {
      if (!history.is_honest({node++})) lying.insert(host.name);
    }
  }
  return lying;
}

/// Honest training moves no parameter of the small models by more than a few units, and the attacks
/// that are drawn with a defence are a million times as strong as an update.
void check_influence(const run_history& history, invariant_checks& checks) {
  const auto check = [&](const messages::tensor& model, std::uint64_t round) {
    if (model.empty() || model.precision() != messages::precision::float32) return;
    const bool bounded =
        std::ranges::all_of(model.values(), [](float one) { return std::abs(one) < 100; });
    checks.check(invariant::bounded_influence, bounded, [&] {
      return "a parameter has left the range of honest training in round " + std::to_string(round);
    });
  };
  for (const auto& event : history.events) {
    const auto* report = std::get_if<member_report>(&event.what);
    if (report != nullptr && history.is_honest(report->member))
      check(report->model, report->round.value);
  }
  const auto lying = lying_hosts(history);
  for (const auto& result : history.results) {
    if (lying.contains(result.host)) continue;
    check(result.model, result.rounds);
    if (result.swarm_model) check(result.swarm_model->parameters, result.rounds);
  }
}

void check_accusations(const run_history& history, invariant_checks& checks) {
  const auto lying = lying_hosts(history);
  for (const auto& host : history.options.hosts.list) {
    if (lying.contains(host.name)) continue;
    const auto found = std::ranges::find_if(
        history.accusations, [&](const auto& one) { return one.starts_with(host.name + ": "); });
    checks.check(invariant::no_false_accusation, found == history.accusations.end(),
                 [&] { return *found; });
  }
}

/// Each root begins beyond the rounds of all before it.
void check_secure_takeovers(const run_history& history, invariant_checks& checks) {
  std::map<std::uint64_t, std::uint64_t> terms;  // by round
  for (const auto& event : history.events) {
    const auto* report = std::get_if<member_report>(&event.what);
    if (report == nullptr || !report->replica || history.graph->parent(report->member)) continue;
    // A root also reports the round whose state it has fetched from the nodes.
    if (report->what != member_report::kind::closed || report->accepted == 0) continue;
    const auto first = terms.emplace(report->round.value, report->replica->term).first->second;
    checks.check(invariant::no_repeated_secure_round, first == report->replica->term, [&] {
      return "two roots have summed round " + std::to_string(report->round.value);
    });
  }
}

/// The results of the processes without an adversary.
std::vector<const run_result*> honest_results(const run_history& history) {
  const auto lying = lying_hosts(history);
  std::vector<const run_result*> honest;
  for (const auto& result : history.results) {
    if (!lying.contains(result.host)) honest.push_back(&result);
  }
  return honest;
}

std::string ending_of_host(const run_result& result) {
  auto text = "; host " + result.host + " closed " + std::to_string(result.per_round.size()) +
              " rounds of run " + result.run_id;
  for (const auto& warning : result.warnings) text += ", " + warning;
  return text;
}

void check_one_result(const std::vector<const run_result*>& results, invariant_checks& checks) {
  const auto hash_of = [](const run_result& result) {
    return result.swarm_model ? result.swarm_model->hash : result.model_hash;
  };
  const run_result* first = nullptr;
  for (const auto* result : results) {
    if (!result->succeeded()) continue;
    if (first == nullptr) first = result;
    const bool recorded = !result->agreed || result->agreed->record.model_hash == hash_of(*result);
    const bool is_same = hash_of(*result) == hash_of(*first) && result->run_id == first->run_id;
    checks.check(invariant::one_result, recorded && is_same, [&] {
      return "two hosts have finished with different results" + ending_of_host(*first) +
             ending_of_host(*result);
    });
  }
}

/// Compares the parameters that the hosts hand out, and not what they say of them.
void check_one_model(const std::vector<const run_result*>& results, invariant_checks& checks) {
  const run_result* first = nullptr;
  for (const auto* result : results) {
    if (!result->succeeded()) continue;
    if (first == nullptr) first = result;
    const bool is_same = std::ranges::equal(result->model.bytes(), first->model.bytes());
    checks.check(invariant::one_model, is_same && !result->model.empty(), [&] {
      return "two hosts hand out different models, or none" + ending_of_host(*first) +
             ending_of_host(*result);
    });
  }
}

/// The most rounds up to `last` in which one node has sent a new update, or the root has used any.
std::uint64_t rounds_on_the_wire(const run_history& history, std::uint64_t last) {
  std::map<messages::node_id, std::set<std::uint64_t>> rounds;
  for (const auto& event : history.events) {
    if (history.options.privacy.protects_members()) {
      const auto* report = std::get_if<member_report>(&event.what);
      if (report != nullptr && report->accepted > 0)
        rounds[report->member].insert(report->round.value);
    } else if (const auto* message = sent_by_honest_node(history, event)) {
      const auto* update = std::get_if<messages::model_update>(&message->what);
      if (update != nullptr && is_trained(history.options, update->samples, update->score.value()))
        rounds[message->from].insert(update->round.value);
    }
  }
  std::ptrdiff_t most = 0;
  for (const auto& entry : rounds)
    most = std::max(most, std::distance(entry.second.begin(), entry.second.upper_bound(last)));
  return static_cast<std::uint64_t>(most);
}

/// Counts from the messages, without the ledgers. Near its budget a node may send without working.
void check_recount(const run_history& history, invariant_checks& checks) {
  const auto& privacy = history.options.privacy;
  const auto how = optimizers::local_optimizer(history.options.strategy);
  if (!privacy.enabled() || privacy.noise_multiplier == 0 || !how) return;
  std::map<std::uint64_t, double> recounts;
  for (const auto& result : history.results) {
    if (!result.succeeded() || result.stopped_by == stop_reason::privacy_budget) continue;
    if (!recounts.contains(result.rounds)) {
      optimizers::gaussian_steps steps{privacy.noise_multiplier, 1,
                                       rounds_on_the_wire(history, result.rounds)};
      if (privacy.protects_rows()) {
        steps.sample_rate = privacy.sample_rate;
        steps.steps *= optimizers::work_of(*how).local_steps;
      }
      recounts[result.rounds] = optimizers::epsilon_spent(std::vector{steps}, privacy.delta);
    }
    const double recount = std::min(recounts[result.rounds], privacy.epsilon / 2);
    const double stated = result.privacy ? result.privacy->epsilon : 0;
    constexpr double discretisation = 1e-3;
    checks.check(invariant::epsilon_covers_recount, stated >= recount * (1 - discretisation), [&] {
      return "a result states epsilon " + std::to_string(stated) +
             ", and the updates that were sent cost " + std::to_string(recount);
    });
  }
}

}  // namespace

void check_promises(const run_history& history, const run_promises& promised,
                    invariant_checks& checks) {
  const auto honest = honest_results(history);
  if (promised.bounded_influence) check_influence(history, checks);
  if (promised.one_result && (history.one_model || history.options.hosts.agree_on_model))
    check_one_result(honest, checks);
  if (promised.one_result && promised.one_model) check_one_model(honest, checks);

  check_recount(history, checks);
  check_accusations(history, checks);
  if (!history.options.hosts.list.empty()) {
    check_progress(history, promised.back_at, checks);
    check_lost_training(history, checks);
    check_counts(history, checks);
    check_trained_rounds(history, checks);
    if (promised.hands_on_state) check_kept_state(history, promised.undisturbed_hosts, checks);
    check_saved_work(history, promised.saving_hosts, checks);
  }
  if (promised.remembers_terms && history.buckets) check_secure_takeovers(history, checks);
  for (const auto* result : honest) {
    if (!promised.learns || !result->succeeded()) continue;
    constexpr double thrice_guessing = 0.3;
    checks.check(invariant::easy_task_is_learned, result->accuracy >= thrice_guessing, [&] {
      return "the accuracy is " + std::to_string(result->accuracy) + ending_of_host(*result);
    });
  }
  for (const auto& host : promised.finishing_hosts) {
    const auto result = std::ranges::find(history.results, host, &run_result::host);
    const bool ended = result != history.results.end();
    checks.check(invariant::enough_hosts_finish, ended && result->succeeded(), [&] {
      return "host " + host + " has not finished" +
             (ended ? ": " + std::string(to_string(result->stopped_by)) + ' ' + result->detail
                    : "");
    });
  }
}

}  // namespace starling::actors
