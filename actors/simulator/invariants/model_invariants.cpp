#include "actors/simulator/invariants/model_invariants.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "actors/network/host/muster.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

class agreement_checker {
 public:
  agreement_checker(const run_history& history, invariant_checks& checks)
      : history_(&history), checks_(&checks) {}

  void step(const run_history::event& event) {
    if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      auto& latest = peers_[in->message.to].latest_update;
      latest = std::max(latest, proposed_round(in->message.what).value_or(round_number{}));
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      const auto* request = std::get_if<messages::request_update>(&out->message.what);
      const auto* part = std::get_if<messages::shard_request>(&out->message.what);
      if (request != nullptr) peers_[out->message.from].requested = request->round;
      if (part != nullptr) {
        auto& peer = peers_[out->message.from];
        peer.requested = part->round;
        // To replace a lost owner itself, it requests the updates and not the result.
        if (part->part == messages::shard_part::result ||
            (lost_host_ && part->part == messages::shard_part::update))
          peer.requested_result = part->round;
      }
    } else if (std::holds_alternative<run_history::connection_lost>(event.what)) {
      lost_host_ = true;
    } else if (const auto* restart = std::get_if<run_history::restarted>(&event.what)) {
      restarted_.insert(restart->member);
    } else if (const auto* report = std::get_if<member_report>(&event.what)) {
      if (report->what == member_report::kind::closed) check_report(*report);
    }
  }

 private:
  struct peer_state {
    round_number complete{};  ///< Up to this round it has used the updates of all nodes.
    round_number requested{};
    round_number requested_result{};
    round_number latest_update{};
  };
  struct first_model {
    node_id holder;
    std::vector<std::byte> bytes;
  };

  void check_report(const member_report& report) {
    if (!history_->is_honest(report.member)) return;
    if (report.committed) {
      if (vote_is_safe() && !restarted_.contains(report.member)) {
        compare(report, report.committed->model.bytes());
      }
    } else if (has_common_model(report) && !report.model.empty()) {
      compare(report, report.model.bytes());
    }
  }

  [[nodiscard]] bool vote_is_safe() const {
    const auto& o = history_->options;
    const auto forgetful =
        std::ranges::count_if(restarted_, [&](node_id id) { return history_->is_honest(id); });
    return o.adversaries.count + static_cast<std::size_t>(forgetful) <=
           o.coordination.byzantine.value_or((o.nodes - 1) / 3);
  }

  bool has_common_model(const member_report& report) {
    const auto& o = history_->options;
    const bool searches = !std::holds_alternative<objective::none>(o.objective);
    if (!restarted_.empty() || searches || o.rounds.mode == round_mode::asynchronous) return false;
    if (history_->graph->aggregators() > 0) return true;
    // Each peer weighs the others by reputations of its own.
    if (history_->graph->kind() != "mesh" || o.aggregation.weights.reputation) return false;
    if (aggregation::traits_of(o.aggregation.rule).centres_on_trusted) return false;  // on itself
    auto& peer = peers_[report.member];
    // It may have replaced the owner of a shard, whose deadline has cut differently.
    if (peer.requested_result >= report.round) return false;
    const bool may_have_substituted =
        peer.requested >= report.round && peer.latest_update > report.round;
    if (report.accepted != o.nodes || may_have_substituted) return false;
    if (peer.complete.value + 1 != report.round.value) return false;
    peer.complete = report.round;
    return true;
  }

  void compare(const member_report& report, std::span<const std::byte> model) {
    const auto [found, is_new] =
        first_.try_emplace(report.round, first_model{report.member, {model.begin(), model.end()}});
    if (is_new) return;
    const first_model& first = found->second;
    checks_->check(invariant::agreement, std::ranges::equal(first.bytes, model), [&] {
      return "members " + std::to_string(first.holder.value) + " and " +
             std::to_string(report.member.value) + " hold different models after round " +
             std::to_string(report.round.value);
    });
  }

  const run_history* history_;
  invariant_checks* checks_;
  std::map<node_id, peer_state> peers_;
  std::set<node_id> restarted_;
  bool lost_host_ = false;
  std::map<round_number, first_model> first_;
};

}  // namespace

void check_finite_models(const run_history& history, invariant_checks& checks) {
  const auto check = [&](node_id member, round_number round, const messages::tensor& values) {
    if (!history.is_honest(member) || values.empty()) return;
    checks.check(invariant::finite_models, values.all_finite(), [&] {
      return "member " + std::to_string(member.value) + " has non-finite parameters in round " +
             std::to_string(round.value);
    });
  };
  for (const auto& event : history.events) {
    if (const auto* report = std::get_if<member_report>(&event.what)) {
      check(report->member, report->round, report->model);
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      const auto* update = std::get_if<messages::model_update>(&out->message.what);
      // A compressed update travels as packed bytes in float64 elements.
      if (update != nullptr && update->parameters.precision() == messages::precision::float32) {
        check(out->message.from, update->round, update->parameters);
      }
    }
  }
}

void check_agreement(const run_history& history, invariant_checks& checks) {
  agreement_checker checker(history, checks);
  for (const auto& event : history.events) checker.step(event);
}

}  // namespace starling::actors
