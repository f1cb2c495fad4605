#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/swarm/monitor/progress.hpp"

namespace starling::actors {

void progress::add_privacy(round_report& report) {
  report.epsilon = plan_->privacy->epsilon();
  report.seeded_noise = plan_->options.privacy.danger_seeded_noise;
  if (!plan_->external) report.train_loss = unknown_figure;  // private updates carry no loss
  if (auto own = report.metrics.extract("epsilon")) report.metrics["metric_epsilon"] = own.mapped();
  if (plan_->privacy->refusal()) stopped_by_ = stop_reason::privacy_budget;
}

}  // namespace starling::actors
