#include "actors/core/swarm/monitor/progress.hpp"
#include "actors/privacy/privacy_account_driver.hpp"

namespace starling::actors {

void progress::add_privacy(round_report& report) {
  report.epsilon = plan_->privacy->epsilon();
  report.seeded_noise = plan_->options.privacy.danger_seeded_noise;
  if (!plan_->external) report.train_loss = unknown_figure;  // private updates carry no loss
  if (auto own = report.metrics.extract("epsilon")) report.metrics["metric_epsilon"] = own.mapped();
  const auto refusal = plan_->privacy->refusal();
  if (!refusal) return;
  const bool spent = refusal->cause == optimizers::ledger_error::kind::over_budget;
  if (!spent) stopped_by_ = stop_reason::node_failed;
  if (spent && !plan_->privacy->outlasts_budget()) stopped_by_ = stop_reason::privacy_budget;
}

}  // namespace starling::actors
