#include "deploy/report/privacy/privacy_forecast.hpp"

#include "actors/privacy/privacy_account_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"

namespace starling::deploy {

privacy_forecast forecast_privacy(const actors::plan& run) {
  if (!run.privacy) return {};
  auto& account = *run.privacy;
  const auto ledger = account.ledger_location();
  privacy_forecast forecast;
  forecast.plan =
      "privacy at the end: " + privacy_text(account.forecast()) +
      (ledger.empty() ? "; no ledger, so other runs are not counted" : "; ledger " + ledger);
  if (run.options.privacy.danger_seeded_noise) {
    forecast.warnings.emplace_back(
        "privacy.danger_seeded_noise: this run is NOT PRIVATE, since the seed gives its noise");
  }
  if (account.ends_early()) {
    forecast.warnings.push_back("the privacy budget ends this run after round " +
                                std::to_string(account.last_round()) + " of " +
                                std::to_string(run.options.rounds.max));
  }
  return forecast;
}

}  // namespace starling::deploy
