#include "actors/simulator/invariants/privacy_invariants.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/residence.hpp"
#include "actors/exchange/buckets/bucket_session.hpp"
#include "actors/exchange/buckets/weighted_words.hpp"
#include "actors/privacy/noise_plan.hpp"
#include "aggregation/secure/secure_messages.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

/// Fixed point and float32 each round to about 1e-7 of a parameter of size 1; a missing or repeated
/// update changes the mean by 1e-3 or more.
constexpr double secure_mean_tolerance = 1e-5;

class unmasking_checker {
 public:
  unmasking_checker(const run_history& history, invariant_checks& checks)
      : history_(&history), layout_(history.buckets.get()), checks_(&checks) {}

  void step(const run_history::event& event) {
    if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      inspect(in->message, [&](round_number round, const aggregation::secure_body& body) {
        note_confirmations(confirmed_[{in->message.to, round}], body);
      });
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      check_masked(out->message);
      inspect(out->message, [&](round_number round, const aggregation::secure_body& body) {
        const node_id sender = out->message.from;
        const auto* shares = std::get_if<aggregation::revealed_shares>(&body);
        if (shares != nullptr && history_->is_honest(sender)) check_reveal(sender, round, *shares);
      });
    } else if (std::holds_alternative<run_history::restarted>(event.what)) {
      rounds_may_repeat_ = !history_->options.hosts.list.empty();
    } else if (const auto* report = std::get_if<member_report>(&event.what)) {
      if (!history_->plain_updates.empty() && !rounds_may_repeat_) check_mean(*report);
    }
  }

 private:
  using member_set = std::set<aggregation::member_index>;
  struct reveal {
    node_id sender;
    aggregation::revealed_shares lists;
  };

  template <class Use>
  static void inspect(const messages::letter& message, const Use& use) {
    const auto* packet = std::get_if<messages::bucket_packet>(&message.what);
    if (packet == nullptr) return;
    if (const auto body = aggregation::inspect_packet(to_secure_packet(*packet))) {
      use(packet->round, *body);
    }
  }

  static void note_confirmations(member_set& signers, const aggregation::secure_body& body) {
    if (const auto* one = std::get_if<aggregation::confirmation>(&body))
      signers.insert(one->member);
    const auto* list = std::get_if<aggregation::confirmation_list>(&body);
    if (list == nullptr) return;
    for (const auto& one : list->confirmations) signers.insert(one.member);
  }

  static bool survives(const aggregation::revealed_shares& in, aggregation::member_index member) {
    return std::ranges::count(in.survivors, member) > 0;
  }

  /// A peer passes on its bucket's mean or the common model, but never what it has computed.
  void check_masked(const messages::letter& message) {
    if (message.from.value >= history_->options.nodes || !history_->is_honest(message.from)) return;
    const auto* update = std::get_if<messages::model_update>(&message.what);
    const auto is_sent = [&](const run_history::plain_update& own) {
      return own.node == message.from && own.parameters == update->parameters;
    };
    const bool allowed = update == nullptr || update->parameters.empty() ||
                         (history_->graph->aggregators() == 0 &&
                          std::ranges::none_of(history_->plain_updates, is_sent));
    checks_->check(invariant::nothing_unmasked, allowed, [&] {
      return "node " + std::to_string(message.from.value) + " has sent an update without a mask";
    });
  }

  void check_reveal(node_id sender, round_number round, const aggregation::revealed_shares& now) {
    const auto revealing = [&] {
      return "node " + std::to_string(sender.value) + " revealed shares in round " +
             std::to_string(round.value);
    };
    const auto bucket = layout_->bucket_of(sender);
    const auto threshold = layout_->terms(bucket).threshold;
    auto signers = confirmed_[{sender, round}];
    signers.insert(layout_->position_of(sender));
    checks_->check(invariant::threshold_to_unmask,
                   signers.size() >= threshold && now.survivors.size() >= threshold, [&] {
                     return revealing() + " with " + std::to_string(signers.size()) +
                            " signatures for " + std::to_string(now.survivors.size()) +
                            " survivors";
                   });
    auto& earlier = reveals_[{round, bucket}];
    bool both = false;
    bool other_list = false;
    for (const auto& one : earlier) {
      const auto& before = one.lists;
      const auto in_both = [&](const aggregation::signed_keys& keys) {
        return std::ranges::count(now.masked_against, keys) > 0;
      };
      // A node that has revealed nothing cannot know that a round is repeated. Any two sums that
      // reach the threshold have a node in common, which does know.
      const bool repeated =
          rounds_may_repeat_ && std::ranges::none_of(before.masked_against, in_both);
      if (!repeated || one.sender == sender) other_list |= before.survivors != now.survivors;
      if (repeated) continue;
      other_list |= before.masked_against != now.masked_against;
      both |= one.sender == sender && reveals_both(before, now);
    }
    checks_->check(invariant::never_both_shares, !both,
                   [&] { return revealing() + " of both the seed and the key of one member"; });
    if (!earlier.empty()) {
      checks_->check(invariant::one_survivor_list, !other_list,
                     [&] { return revealing() + " for a second list of survivors"; });
    }
    earlier.push_back({sender, now});
  }

  static bool reveals_both(const aggregation::revealed_shares& a,
                           const aggregation::revealed_shares& b) {
    return std::ranges::any_of(a.masked_against, [&](const aggregation::signed_keys& keys) {
      const auto member = keys.member;
      return std::ranges::count(b.masked_against, member, &aggregation::signed_keys::member) > 0 &&
             survives(a, member) != survives(b, member);
    });
  }

  /// A round is left out if it closed without one of the buckets that had begun to unmask.
  void check_mean(const member_report& report) {
    if (report.member.value < history_->graph->nodes() || report.model.empty()) return;
    std::vector<node_id> survivors;
    for (std::uint32_t bucket = 0; bucket < layout_->count(); ++bucket) {
      const auto& revealed = reveals_[{report.round, bucket}];
      if (revealed.empty()) continue;
      for (const auto index : revealed.front().lists.survivors) {
        survivors.push_back(layout_->members(bucket)[index]);
      }
    }
    if (report.accepted == 0 || report.accepted != survivors.size()) return;
    const auto model = report.model.values();
    std::vector<double> mean(model.size());
    double total = 0;
    for (const node_id node : survivors) {
      const auto& all = history_->plain_updates;
      const auto is_own = [&](const auto& one) {
        return one.node == node && one.round == report.round;
      };
      // A node that has restarted computes another update, and either may be in the sum.
      if (std::ranges::count_if(all, is_own) != 1) return;
      const auto update = std::ranges::find_if(all, is_own);
      if (update->parameters.size() != model.size()) return;
      const double weight = history_->options.privacy.enabled()
                                ? 1
                                : static_cast<double>(rounded_weight(update->samples.value));
      total += weight;
      for (std::size_t i = 0; i < mean.size(); ++i)
        mean[i] += weight * static_cast<double>(update->parameters.values()[i]);
    }
    if (total == 0) return;
    for (auto& value : mean) value /= total;
    const auto close = [](double expected, float found) {
      return std::abs(expected - static_cast<double>(found)) <=
             secure_mean_tolerance * std::max(1.0, std::abs(expected));
    };
    checks_->check(invariant::sum_is_exact, std::ranges::equal(mean, model, close), [&] {
      return "the model of round " + std::to_string(report.round.value) +
             " is not the mean of its survivors' updates";
    });
  }

  const run_history* history_;
  const bucket_layout* layout_;
  invariant_checks* checks_;
  std::map<std::pair<node_id, round_number>, member_set> confirmed_;               ///< By receiver.
  std::map<std::pair<round_number, std::uint32_t>, std::vector<reveal>> reveals_;  ///< By bucket.
  /// A host that restarts may sum an earlier round again, with new keys but the same survivors.
  bool rounds_may_repeat_ = false;
};

/// The steps of a lost ledger, but no more than are behind what has reached another host.
std::vector<optimizers::gaussian_steps> released_steps(const run_history& history,
                                                       std::size_t host) {
  const auto& spending = history.spending.at(host);
  const residence home(history.options.hosts.list, host, history.graph->nodes(),
                       history.graph->aggregators());
  std::set<round_number> rounds;
  for (const auto& event : std::span(history.events).first(spending.events_before_loss)) {
    const auto* got = std::get_if<run_history::received>(&event.what);
    if (got == nullptr || event.host == host || home.host_of(got->message.from) != host) continue;
    // A root's model holds the last update of its own nodes.
    if (const auto* call = std::get_if<messages::start_round>(&got->message.what))
      rounds.insert({call->round.value - 1});
    if (const auto* update = std::get_if<messages::model_update>(&got->message.what))
      rounds.insert(update->round);
    if (const auto* masked = std::get_if<messages::bucket_packet>(&got->message.what))
      rounds.insert(masked->round);
  }
  rounds.erase(round_number{0});
  auto steps = spending.lost;
  const auto each = plan_noise(history.options).round.steps;
  for (auto& one : steps) one.steps = std::min<std::uint64_t>(one.steps, each * rounds.size());
  return steps;
}

}  // namespace

void check_unmasking(const run_history& history, invariant_checks& checks) {
  if (!history.buckets) return;
  unmasking_checker checker(history, checks);
  for (const auto& event : history.events) checker.step(event);
}

void check_spent_once(const run_history& history, invariant_checks& checks) {
  for (const auto& [host, spending] : history.spending) {
    const auto& name = history.options.hosts.list.at(host).name;
    const auto own = std::ranges::find_last(history.results, name, &run_result::host);
    if (own.empty() || !own.front().succeeded() || !own.front().agreed) continue;
    const auto spent = optimizers::composed_steps(released_steps(history, host), spending.steps);
    const double recount = optimizers::epsilon_spent(spent, history.options.privacy.delta);
    const double stated = own.front().agreed->record.epsilon.value();
    constexpr double discretisation = 1e-3;
    checks.check(invariant::spent_once, stated >= recount * (1 - discretisation), [&] {
      return "host " + name + " has spent epsilon " + std::to_string(recount) + ", and signed " +
             std::to_string(stated);
    });
  }
}

void check_epsilon(const run_history& history, invariant_checks& checks) {
  if (!history.options.privacy.enabled()) return;
  const double budget = history.options.privacy.epsilon;
  const auto check_budget = [&](double epsilon, std::uint64_t round) {
    checks.check(invariant::epsilon_within_budget, epsilon <= budget, [&] {
      return "epsilon is " + std::to_string(epsilon) + " after round " + std::to_string(round) +
             ", and the budget " + std::to_string(budget);
    });
  };
  std::map<std::size_t, double> spent;  // by host
  for (const auto& closed : history.rounds) {
    const auto& report = closed.report;
    check_budget(report.epsilon, report.round);
    const double before = std::exchange(spent[closed.host], report.epsilon);
    checks.check(invariant::epsilon_never_falls, report.epsilon >= before, [&] {
      return "epsilon fell from " + std::to_string(before) + " to " +
             std::to_string(report.epsilon) + " in round " + std::to_string(report.round);
    });
  }
  for (const auto& result : history.results) {
    if (result.privacy) check_budget(result.privacy->epsilon, result.rounds);
  }
}

}  // namespace starling::actors
