// The figures of a closed round where Python clients or programs measure them.

#include <cmath>

#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/metric_names.hpp"
#include "actors/core/plan/monitored_figure.hpp"
#include "actors/core/swarm/monitor/progress.hpp"

namespace starling::actors {

namespace {

void warn_of_missing_figures(const plan& run, const round_report& report) {
  const auto& rounds = run.options.rounds;
  const auto warn = [&](const std::string& key, const std::string& figure) {
    run.external->warn(key + " has no effect as long as the members' evaluation reports no " +
                       figure + " on at least one example");
  };
  if (rounds.until_accuracy > 0 && std::isnan(report.accuracy)) {
    warn("rounds.until_accuracy", "accuracy");
  }
  if (rounds.until_loss_below != 0 && std::isnan(report.loss))
    warn("rounds.until_loss_below", "loss");
  if (rounds.patience > 0 && std::isnan(monitored_figure(rounds, report)))
    warn("rounds.patience", rounds.monitor);
}

void take_evaluation(const round_metrics& measured, round_report& report) {
  report.loss = measured.evaluation.value_of("loss");
  report.accuracy = measured.evaluation.value_of("accuracy");
  report.loss_min = measured.loss.min;
  report.loss_max = measured.loss.max;
  report.accuracy_min = measured.accuracy.min;
  report.accuracy_max = measured.accuracy.max;
}

}  // namespace

void progress::add_external_metrics(round_report& report, const open_round& r) {
  const auto measured =
      plan_->external->take({report.round}, plan_->liars_tolerated({report.round}));
  examples_evaluated_ = measured.evaluation.examples.value;
  // A root whose members all train elsewhere has only their scores, in which 0 stands for none.
  const bool scores_only = tree() && plan_->home && !measured.any_fit && report.train_loss != 0;
  if (!scores_only) report.train_loss = measured.fit.value_of("loss");
  report.metrics.merge(shown_metrics(measured.evaluation.metrics, measured.fit.metrics));
  if (r.verdicts.empty()) return;
  // Where Starling holds held-out data, it evaluates the model unless one node has done so.
  const bool by_one_node = !tree() && r.verdicts.size() == 1;
  if (!plan_->evaluate || (by_one_node && measured.evaluation.examples.value > 0)) {
    take_evaluation(measured, report);
  }
  result_.loss = report.loss;
  result_.accuracy = report.accuracy;
  result_.accuracy_min = report.accuracy_min;
  result_.metrics = report.metrics;
  if (measured.any_evaluation) warn_of_missing_figures(*plan_, report);
}

}  // namespace starling::actors
