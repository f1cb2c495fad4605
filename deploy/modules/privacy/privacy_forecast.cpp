#include "deploy/modules/privacy/privacy_forecast.hpp"

#include <filesystem>
#include <system_error>

#include "actors/privacy/privacy_account_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"

namespace starling::deploy {

privacy_forecast forecast_privacy(const actors::plan& run, bool from_model) {
  if (!run.privacy) return {};
  auto& account = *run.privacy;
  const auto ledger = account.ledger_location();
  privacy_forecast forecast;
  std::error_code unknown;
  const bool counts_earlier_runs = !ledger.empty() && std::filesystem::exists(ledger, unknown);
  forecast.plan = "privacy at the end: " + privacy_text(account.forecast());
  if (ledger.empty()) {
    forecast.plan += "; no ledger, so other runs are not counted";
  } else if (counts_earlier_runs) {
    forecast.plan += "; ledger " + ledger;
  } else {
    forecast.plan += "; the ledger " + std::filesystem::absolute(ledger, unknown).string() +
                     " is new, so it has no limit and no earlier run is counted";
  }
  if (from_model && (!run.starts_trained || account.forecast().omits_start) &&
      !counts_earlier_runs) {
    forecast.warnings.emplace_back(
        "epsilon does not include what the first model reveals: if that was trained on the same "
        "data, name the ledger of its run in privacy.ledger");
  }
  if (run.options.privacy.danger_seeded_noise) {
    forecast.warnings.emplace_back(
        "privacy.danger_seeded_noise: this run is NOT PRIVATE, since the seed gives its noise");
  }
  if (account.rests_early()) {
    forecast.warnings.emplace_back(
        "the privacy budget of this host may not cover all rounds; its nodes then rest, and still "
        "get the final model");
  }
  if (account.ends_early()) {
    forecast.warnings.push_back("the privacy budget ends this run after round " +
                                std::to_string(account.last_round()) + " of " +
                                std::to_string(run.options.rounds.max));
  }
  return forecast;
}

}  // namespace starling::deploy
