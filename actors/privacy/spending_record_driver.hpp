#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/privacy/ledger_store_driver.hpp"
#include "actors/privacy/signed_spending.hpp"

namespace starling::actors {

/// Tells a ledger from the lost ones of the same data, and charges it what was signed for those.
/// Not thread-safe.
///
/// `held_before` is the ledger without the steps of this process.
class spending_record {
 public:
  using step_list = std::vector<optimizers::gaussian_steps>;

  struct recovery {
    step_list lost{};
    std::optional<optimizers::ledger_error> error{};  ///< The ledger lacks some of them.
  };

  spending_record(std::shared_ptr<ledger_store> ledger, optimizers::ledger_unit unit)
      : ledger_(std::move(ledger)), unit_(unit) {}

  /// Returns what the host is to sign. `spent` and `reserved` are ledgers as text.
  [[nodiscard]] signed_spending claim(const step_list& held_before, std::string spent,
                                      std::string reserved);
  /// Charges what the ledger lacks of a claim that this host has signed. No limit refuses that.
  [[nodiscard]] recovery recover(const signed_spending& claim, const step_list& held_before,
                                 const optimizers::privacy_budget& budget);

 private:
  struct ledger_origin {
    std::string id;
    step_list inherited;  ///< What it holds of earlier ledgers.
  };

  ledger_origin& origin(const step_list& held_before);
  void store_origin(const ledger_origin& own);

  std::shared_ptr<ledger_store> ledger_;
  optimizers::ledger_unit unit_;
  std::optional<ledger_origin> origin_;
};

/// Keeps what another host has signed in the notes of `ledger`.
void keep_spending_in(ledger_store& ledger, const std::string& host, const signed_spending& claim);
[[nodiscard]] std::vector<signed_spending> spending_kept_in(const ledger_store& ledger,
                                                            const std::string& host);

}  // namespace starling::actors
