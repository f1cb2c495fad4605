#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "actors/privacy/spending_record_driver.hpp"

namespace starling::actors {

/// The privacy that a process spends on the release of a federated program. Thread-safe.
class release_account final : public spending_account {
 public:
  using outcome = messages::result<std::shared_ptr<ledger_store>, std::string>;

  /// `notes` keeps what other hosts sign. `open` returns the ledger or why there is none; it is not
  /// called before there is something to charge, since most programs have no noise.
  release_account(std::shared_ptr<ledger_store> notes, std::function<outcome()> open)
      : notes_(std::move(notes)), open_(std::move(open)) {}

  /// Returns the ledger that has recorded the release, or why nothing may be released.
  [[nodiscard]] outcome charge(const optimizers::ledger_charge& release);

  void sign_spending() override { signs_spending_ = true; }
  [[nodiscard]] std::shared_ptr<const signed_spending> spending() const override {
    return spending_;
  }
  std::uint64_t recover(const signed_spending& claim) override;
  void keep_spending_of(const std::string& host, const signed_spending& claim) override;
  [[nodiscard]] std::vector<signed_spending> kept_spending_of(
      const std::string& host) const override;

 private:
  /// Returns false once there is a `problem_`.
  [[nodiscard]] bool open_ledger();

  mutable std::mutex mutex_;
  std::shared_ptr<ledger_store> notes_;
  std::function<outcome()> open_;
  std::shared_ptr<ledger_store> ledger_;
  std::unique_ptr<spending_record> record_;  ///< Set with `ledger_`.
  spending_record::step_list held_before_;
  std::string problem_;
  std::atomic<bool> signs_spending_ = false;
  std::atomic<std::shared_ptr<const signed_spending>> spending_;
};

}  // namespace starling::actors
