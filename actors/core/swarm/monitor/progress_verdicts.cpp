// What the members' models are worth: the figures of a closed round.

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>

#include "actors/core/plan/monitored_figure.hpp"
#include "actors/core/plan/personal_history_driver.hpp"
#include "actors/core/reports/personal_figures.hpp"
#include "actors/core/swarm/monitor/progress.hpp"
#include "actors/core/task/crowd.hpp"
#include "aggregation/robust/claim_bounds.hpp"

namespace starling::actors {

using messages::tensor;

namespace {

/// Liars could decide the mean of so few models, so the last result stands in for the missing ones.
void fill_in_missing(std::vector<tensor> models, std::size_t liars, const tensor& earlier,
                     run_result& into) {
  const bool fills_in = !earlier.empty() && earlier.size() == into.model.size();
  if (fills_in) {
    models.resize(2 * liars + 1, earlier);
    into.model = robust_mean_of(models, liars);
  }
  const auto warning = std::string("too few nodes closed some rounds") +
                       (fills_in ? ", so their result partly rests on the model before them"
                                 : " to keep false models out of their result");
  if (std::ranges::count(into.warnings, warning) == 0) into.warn(run_cause::weak_defence, warning);
}

}  // namespace

/// The swarm's model, and the spread over the honest nodes.
void progress::judge(round_report& report, open_round& r) {
  if (!r.verdicts.empty()) judge_models(report, r);
  if (plan_->personal_models) judge_personal_models(report, !r.verdicts.empty());
  if (r.verdicts.empty()) return;
  const bool evaluated = plan_->evaluated(messages::round_number{report.round});
  if (!plan_->metrics || !evaluated || result_.model.empty()) return;
  result_.metrics = report.metrics = plan_->metrics(result_.model);
}

/// With personal layers, the joint model has these untrained, so its figures would mean nothing.
void progress::judge_personal_models(round_report& report, bool is_evaluated) {
  auto models = plan_->personal_models->take(report.round);
  if (!is_evaluated) return;
  personal_models_ = std::move(models);
  if (!plan_->personal_in_round || std::isnan(report.loss) || result_.model.empty()) return;
  take_personal_figures(plan_->personal_in_round(result_.model, personal_models_), report);
  result_.loss = report.loss;
  result_.accuracy = report.accuracy;
  result_.accuracy_min = report.accuracy_min;
}

void progress::drop_unusable(std::vector<verdict>& verdicts) {
  const auto kind_of = [](const verdict& v) {
    return std::pair(v.model.all_finite(), v.model.size());
  };
  std::map<std::pair<bool, std::size_t>, std::size_t> counts;
  for (const auto& v : verdicts) ++counts[kind_of(v)];
  const auto rank = [](const auto& entry) { return std::pair(entry.first.first, entry.second); };
  const auto common = std::ranges::max_element(counts, {}, rank)->first;
  std::erase_if(verdicts, [&](const verdict& v) { return kind_of(v) != common; });
}

void progress::judge_parts(round_report& report, open_round& r) {
  plan_->split->evaluated({last_evaluated_});
  node_models_.assign(plan_->graph->nodes(), {});
  std::vector<aggregation::weighted_claim> losses, accuracies;
  std::set<std::size_t> pipelines;
  for (auto& v : r.verdicts) {
    node_models_[v.node.value] = std::move(v.model);
    if (std::isnan(v.loss) || !pipelines.insert(v.node.value / plan_->options.split.parts).second)
      continue;
    losses.push_back({v.loss});
    accuracies.push_back({v.accuracy});
    report.loss_min = std::fmin(report.loss_min, v.loss);
    report.loss_max = std::fmax(report.loss_max, v.loss);
    report.accuracy_min = std::fmin(report.accuracy_min, v.accuracy);
    report.accuracy_max = std::fmax(report.accuracy_max, v.accuracy);
  }
  if (!losses.empty()) {
    const auto liars = std::min(plan_->liars_tolerated({report.round}), (losses.size() - 1) / 2);
    report.loss = aggregation::bounded_mean(losses, liars);
    report.accuracy = aggregation::bounded_mean(accuracies, liars);
  }
  result_.loss = report.loss;
  result_.accuracy = report.accuracy;
  result_.accuracy_min = report.accuracy_min;
}

void progress::judge_models(round_report& report, open_round& r) {
  std::sort(r.verdicts.begin(), r.verdicts.end(),
            [](const verdict& a, const verdict& b) { return a.node < b.node; });
  if (plan_->best_wins()) return judge_points(report, r);
  if (plan_->split) return judge_parts(report, r);
  // A restarted node may report a round twice, and is still only one of the f.
  const auto same_node = [](const verdict& a, const verdict& b) { return a.node == b.node; };
  r.verdicts.erase(std::unique(r.verdicts.begin(), r.verdicts.end(), same_node), r.verdicts.end());
  if (r.verdicts.size() > 1) drop_unusable(r.verdicts);
  const auto liars = plan_->liars_tolerated({report.round});
  std::vector<tensor> models;
  models.reserve(r.verdicts.size());
  std::vector<aggregation::weighted_claim> losses;
  std::vector<aggregation::weighted_claim> accuracies;
  losses.reserve(r.verdicts.size());
  accuracies.reserve(r.verdicts.size());
  report.loss_min = report.accuracy_min = std::numeric_limits<double>::infinity();
  report.loss_max = report.accuracy_max = -std::numeric_limits<double>::infinity();
  for (auto& v : r.verdicts) {
    models.push_back(std::move(v.model));
    losses.push_back({v.loss});
    accuracies.push_back({v.accuracy});
    if (plan_->lies(v.node)) continue;  // the spread is only reported
    report.loss_min = std::min(report.loss_min, v.loss);
    report.loss_max = std::max(report.loss_max, v.loss);
    report.accuracy_min = std::min(report.accuracy_min, v.accuracy);
    report.accuracy_max = std::max(report.accuracy_max, v.accuracy);
  }
  if (!std::isfinite(report.accuracy_min))
    report.accuracy_min = report.accuracy_max = unknown_figure;
  if (report.loss_min > report.loss_max) report.loss_min = report.loss_max = unknown_figure;
  auto earlier = std::exchange(result_.model, robust_mean_of(models, liars));
  if (shares_node_models()) node_models_ = models;
  const auto f =
      liars > 0 ? plan_->live.rules->at({report.round})->byzantine(plan_->options.nodes) : 0;
  if (!plan_->home && !tree() && models.size() <= 2 * f &&
      static_cast<std::size_t>(std::ranges::count(models, result_.model)) <= f) {
    const bool knows_all_rounds = !plan_->resumed || reported_before_ > 0;  // from a snapshot
    if (earlier.empty() && knows_all_rounds) earlier = plan_->model_in(plan_->initial);
    fill_in_missing(models, f, earlier, result_);
  }
  const bool one =
      std::ranges::all_of(models, [&](const tensor& m) { return m.same_storage(result_.model); });
  models_differed_ =
      models_differed_ ||
      (!one && std::ranges::any_of(models, [&](const tensor& m) { return m != result_.model; }));
  // A node's figures are not always those of the model that it reports. External members evaluate
  // on different data, and some on none. Other nodes include what they have not exchanged.
  const auto& exchange = plan_->options.exchange;
  const bool keeps_local = plan_->personal || exchange.fragments > 1 || exchange.overlap;
  const bool by_library = (plan_->external || keeps_local) && plan_->evaluate && !tree();
  if (plan_->evaluate && (!one || by_library)) {
    const auto judged = plan_->evaluate(result_.model);
    report.loss = judged.loss;
    report.accuracy = judged.accuracy;
  } else {
    report.loss = aggregation::bounded_mean(losses, liars);
    report.accuracy = aggregation::bounded_mean(accuracies, liars);
  }
  result_.loss = report.loss;
  result_.accuracy = report.accuracy;
  result_.accuracy_min = report.accuracy_min;
}

void progress::judge_points(round_report& report, open_round& r) {
  // Without simulated adversaries, the nodes here are trusted to have verified what they hold.
  if (plan_->objective && plan_->options.adversaries.count > 0 &&
      plan_->options.aggregation.verify.best) {
    for (auto& v : r.verdicts) {
      if (v.model.empty()) continue;
      const auto point = v.model.doubles();
      v.loss = plan_->objective->space().contains(point) ? plan_->objective->evaluate(point)
                                                         : unknown_figure;
    }
  }
  std::vector<double> values;
  const verdict* best = nullptr;
  for (const auto& v : r.verdicts) {
    if (v.model.empty() || std::isnan(v.loss)) continue;
    values.push_back(v.loss);
    if (best == nullptr || v.loss < best->loss) best = &v;
  }
  if (best == nullptr) return;
  const auto [least, most] = std::ranges::minmax(values);
  report.loss_min = least;
  report.loss_max = most;
  report.loss_median = median_of(std::move(values));
  // A node that crashed may have taken the best point with it: what was found once stays.
  if (result_.model.empty() || best->loss < result_.loss) {
    result_.model = best->model;
    result_.loss = best->loss;
    if (plan_->evaluate) {
      result_.accuracy = result_.accuracy_min = plan_->evaluate(result_.model).accuracy;
    }
  }
  report.loss = result_.loss;
  report.accuracy = report.accuracy_min = report.accuracy_max = result_.accuracy;
  note_positions(report, r);
}

void progress::note_positions(round_report& report, const open_round& r) {
  std::vector<double> all;
  for (const auto& v : r.verdicts) all.insert(all.end(), v.positions.begin(), v.positions.end());
  const auto d = plan_->dimension;
  const auto count = all.size() / d;
  if (count == 0) return;
  if (dynamic_cast<const optimizers::tours*>(plan_->objective.get()) != nullptr) return;
  report.diversity = mean_distance_to_centre(all, d) / plan_->objective->space().diagonal();
  constexpr std::size_t positions_max = 200'000;  // of a run
  if (d != 2 || positions_kept_ + count > positions_max) return;
  positions_kept_ += count;
  report.positions.assign(all.begin(), all.end());
}

void progress::check_goal(const round_report& report) {
  const auto& rounds = plan_->options.rounds;
  const bool low = (rounds.until_loss_below != 0 && report.loss < rounds.until_loss_below) ||
                   report.loss <= plan_->options.search.target;
  const bool good = rounds.until_accuracy > 0 && report.accuracy >= rounds.until_accuracy;
  const bool earned =
      plan_->reinforcement && rounds.until_return && -report.loss >= *rounds.until_return;
  if (low || good || earned) stopped_by_ = stop_reason::loss_reached;
}

/// As in Keras and PyTorch Lightning: only what is better by more than `min_delta` counts.
void progress::check_patience(const round_report& report) {
  const auto& rounds = plan_->options.rounds;
  if (rounds.patience == 0) return;
  const bool first = best_.round == 0 && best_.model.empty();
  const double cost = monitored_cost(rounds, report);
  const bool better = first || cost < monitored_cost(rounds, best_) - rounds.min_delta;
  if (better && !std::isnan(cost)) {
    best_ = {report.round,  report.loss,    report.accuracy, report.accuracy_min,
             result_.model, report.metrics, node_models_,    personal_models_};
    in_vain_ = 0;
    return;
  }
  if (first) return;  // nobody can tell a loss, or it is none yet
  if (++in_vain_ >= rounds.patience && !stopped()) stopped_by_ = stop_reason::no_improvement;
}

void progress::take_best(run_result& into) const {
  if (best_.round == 0 && best_.model.empty()) return;
  into.best_round = best_.round;
  if (plan_->best_wins()) return;  // what was found once stays anyway
  into.loss = best_.loss;
  into.accuracy = best_.accuracy;
  into.accuracy_min = best_.accuracy_min;
  into.model = best_.model;
  into.metrics = best_.metrics;
}

/// More peers are held for liars than the rule withstands, by most of those who combine: from here
/// on nothing is proven about the model.
void progress::judge_guarantee(round_report& report, const open_round& r) {
  report.guarantee_lost = 2 * r.overrun > r.reports;
  if (!report.guarantee_lost || result_.guarantee_lost_in != 0) return;
  result_.guarantee_lost_in = report.round;
  audit_record record;
  record.what = audit_record::kind::guarantee_lost;
  record.round = report.round;
  record.by = r.overrun_last.first;
  record.rule = rule_->name;
  record.detail =
      std::to_string(r.overrun_last.second) + " nodes are suspected, more than the rule tolerates";
  note(std::move(record));
}

}  // namespace starling::actors
