#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/privacy/ledger_store_driver.hpp"
#include "actors/privacy/noise_plan.hpp"
#include "actors/privacy/signed_spending.hpp"
#include "actors/privacy/spending_record_driver.hpp"
#include "messages/security/stream/key_stream.hpp"
#include "optimizers/privacy/accounting/epsilon_curve.hpp"

namespace starling::actors {

/// What was spent on the model before this process began.
struct earlier_privacy {
  /// By the checkpoint's ledger; none: the checkpoint does not say, or there is none.
  std::optional<std::vector<optimizers::gaussian_steps>> resumed{};
  /// On the starting model. It counts in epsilon, but in no budget: its data may be others.
  std::vector<optimizers::gaussian_steps> inherited{};
  bool omits_start = false;
  std::uint64_t rounds_per_node = 0;  ///< For `plan_noise`.
};

/// The privacy budget of one process during one run. Thread-safe.
///
/// A row belongs to one node, so the ledger is charged for the steps of the node that took most.
/// Nothing is written before the first charge.
class privacy_account final : public spending_account {
 public:
  /// `rounds_before`: of the checkpoint that the run resumes from. A ledger that lacks them is
  /// charged for those too.
  ///
  /// Throws: invalid_swarm, where the ledger cannot be read or has no room for one round. A host
  /// that continues with a majority needs no room to return to a run that it has not finished.
  privacy_account(const swarm_options& options, std::shared_ptr<ledger_store> ledger,
                  std::uint64_t rounds_before, const earlier_privacy& earlier = {});

  /// On a host, before the run: it lasts as long as the swarm's settings allow, whatever this
  /// ledger holds. Nodes whose budget is spent rest, and still get the final model.
  void follow_swarm();
  /// Throws: invalid_swarm, if the ledger has no room for a round and this process is no host.
  void require_room() const;
  /// The run has ended for good on this host.
  void end_run();
  /// Whether the run goes on when a node's budget is spent.
  [[nodiscard]] bool outlasts_budget() const {
    return follows_swarm_ || planned_.rounds < rounds_max_;
  }
  /// Whether the budget covers fewer rounds than the run has.
  [[nodiscard]] bool rests_early() const { return own_last_round_ < last_round_; }
  /// What a site without earlier runs has spent at most after so many rounds.
  [[nodiscard]] optimizers::privacy_ledger planned_history(std::uint64_t rounds) const;
  /// Adds what a resumed run needs to `checkpoint::notes`.
  void save_into(std::map<std::string, std::string>& notes) const;

  [[nodiscard]] const noise_plan& planned() const { return planned_; }
  /// The last round that the budget covers; at most `rounds.max`.
  [[nodiscard]] std::uint64_t last_round() const { return last_round_; }
  [[nodiscard]] bool ends_early() const { return last_round_ < rounds_max_; }

  /// Records steps of `member` before it takes them. False: it must not, now or later.
  [[nodiscard]] bool charge(messages::node_id member, std::uint64_t steps);
  /// From now on `charge` allows no step that would raise epsilon. That is no `refusal`.
  void close();
  /// Returns a new secret key. With seeded noise it follows from the seed and the arguments.
  [[nodiscard]] messages::stream_key key_for(messages::node_id member,
                                             std::uint64_t purpose = 0) const;
  /// Returns `privacy.rows`, or else `rows` with noise, the same on every call for one node. The
  /// node's first `charge` pays for it.
  [[nodiscard]] std::uint64_t public_rows(messages::node_id node, std::uint64_t rows);

  void sign_spending() override { signs_spending_ = true; }
  /// It is replaced when half of its reserve is used.
  [[nodiscard]] std::shared_ptr<const signed_spending> spending() const override {
    return spending_;
  }
  std::uint64_t recover(const signed_spending& claim) override;
  /// How often `recover` has charged something.
  [[nodiscard]] std::uint64_t recoveries() const { return recoveries_; }
  void keep_spending_of(const std::string& host, const signed_spending& claim) override;
  [[nodiscard]] std::vector<signed_spending> kept_spending_of(
      const std::string& host) const override;

  /// The ledger's total so far.
  [[nodiscard]] double epsilon();
  [[nodiscard]] privacy_summary summary();
  /// What the run will have spent after `last_round`.
  [[nodiscard]] privacy_summary forecast();
  /// Why a charge was refused; none while all have succeeded.
  [[nodiscard]] std::optional<optimizers::ledger_error> refusal() const;
  /// The ledger's file; empty: it is in memory.
  [[nodiscard]] std::string ledger_location() const { return ledger_->location(); }

 private:
  [[nodiscard]] optimizers::ledger_unit unit() const;
  void renew_spending();
  void count_recovered(const std::vector<optimizers::gaussian_steps>& steps);
  [[nodiscard]] bool record(const optimizers::gaussian_steps& steps);
  [[nodiscard]] privacy_summary summary_after(std::uint64_t steps);
  [[nodiscard]] optimizers::gaussian_steps steps_of_rounds(std::uint64_t rounds) const;
  [[nodiscard]] std::uint64_t rounds_within(
      const optimizers::privacy_budget& budget, std::uint64_t wanted,
      const std::vector<optimizers::gaussian_steps>& earlier) const;
  /// The last round of a site without earlier runs that takes all planned steps.
  [[nodiscard]] std::uint64_t common_last_round() const;
  [[nodiscard]] std::string history_text(std::vector<optimizers::gaussian_steps> entries,
                                         std::uint64_t steps) const;

  privacy_options options_;
  std::uint64_t seed_;
  std::uint64_t rounds_max_;
  noise_plan planned_;
  std::shared_ptr<ledger_store> ledger_;
  optimizers::privacy_budget budget_;  ///< The ledger's own limit, or else that of the options.
  std::uint64_t last_round_ = 0;
  std::uint64_t steps_covered_ = 0;  ///< Of this run, up to `last_round_`.

  std::uint64_t own_last_round_ = 0;
  bool follows_swarm_ = false;
  std::string run_label_;  ///< For `ledger_store::is_unfinished`; empty: hosts do not return.
  std::optional<invalid_swarm> no_room_;
  bool omits_start_;
  std::vector<optimizers::gaussian_steps> spent_before_;  ///< The ledger's entries, and `due_`.
  std::vector<optimizers::gaussian_steps> inherited_;     ///< Of the starting model, beyond those.
  /// Where the ledger has a limit of its own: holds this run to `privacy.epsilon` as well.
  std::optional<memory_ledger> run_ledger_;

  mutable std::mutex mutex_;
  std::vector<optimizers::gaussian_steps> due_;  ///< Recorded together with the first steps.
  std::optional<optimizers::epsilon_curve> curve_;
  std::map<messages::node_id, std::uint64_t> steps_;
  std::uint64_t charged_ = 0;  ///< The greatest of `steps_`.
  std::map<messages::node_id, std::uint64_t> row_counts_;
  std::optional<optimizers::ledger_error> refusal_;
  bool closed_ = false;

  std::atomic<bool> signs_spending_ = false;
  spending_record record_{ledger_, unit()};
  /// The ledger without the steps of this process, and after the last charge.
  std::vector<optimizers::gaussian_steps> held_before_, held_;
  std::uint64_t reserved_ = 0;  ///< The value of `charged_` that `spending_` covers.
  std::atomic<std::shared_ptr<const signed_spending>> spending_;
  std::atomic<std::uint64_t> recoveries_ = 0;
};

}  // namespace starling::actors
