#include <limits>

#include "actors/core/plan/registry.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/privacy/private_data.hpp"
#include "actors/privacy/private_training.hpp"

namespace starling::actors {

namespace {

void report_privacy(const plan& run, round_report& report, std::optional<stop_reason>& stop) {
  if (!run.privacy) return;
  report.epsilon = run.privacy->epsilon();
  report.seeded_noise = run.options.privacy.danger_seeded_noise;
  if (!run.external)
    report.train_loss = std::numeric_limits<double>::quiet_NaN();  // private updates carry no loss
  if (auto own = report.metrics.extract("epsilon")) report.metrics["metric_epsilon"] = own.mapped();
  const auto refusal = run.privacy->refusal();
  if (!refusal) return;
  const bool spent = refusal->cause == optimizers::ledger_error::kind::over_budget;
  // The others wait for a host that is interrupted. Its own result still says that it has failed.
  if (!spent) stop = run.heals() ? stop_reason::interrupted : stop_reason::node_failed;
  if (!spent && run.heals()) run.presence->cannot_write = true;
  if (spent && !run.privacy->outlasts_budget()) stop = stop_reason::privacy_budget;
}

}  // namespace

void register_privacy(registry& into) {
  into.open_privacy_account = open_privacy_account;
  into.load_private_data = load_private_data;
  into.private_shares = private_shares;
  into.with_row_privacy = with_row_privacy;
  into.add_client_privacy = add_client_privacy;
  into.after_strategies.add([](plan& run) {
    if (run.options.privacy.protects_members()) add_member_privacy(run);
  });
  into.before_run.add([](plan& run, const run_settings&) {
    if (!run.privacy) return;
    run.privacy->require_room();
    run.options.rounds.max = run.privacy->last_round();
  });
  into.round_closed.add(report_privacy);
  into.checkpoint_notes.add([](const plan& run, std::map<std::string, std::string>& notes) {
    if (run.privacy) run.privacy->save_into(notes);
  });
  into.after_run.add([](const plan& run, run_result& result) {
    if (run.privacy) complete_private_result(*run.privacy, result);
  });
}

}  // namespace starling::actors
