#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/plan/swarm_options.hpp"
#include "actors/privacy/ledger_store_driver.hpp"
#include "actors/privacy/noise_plan.hpp"
#include "actors/reports/run_result.hpp"
#include "messages/security/stream/key_stream.hpp"
#include "optimizers/privacy/accounting/epsilon_curve.hpp"

namespace starling::actors {

/// The privacy budget of one process during one run. Thread-safe.
///
/// A row belongs to one node, so the ledger is charged for the steps of the node that took most.
/// Nothing is written before the first charge.
class privacy_account {
 public:
  /// `rounds_before`: of the checkpoint that the run resumes from. An empty ledger is charged for
  /// those too.
  ///
  /// Throws: invalid_swarm, where the ledger cannot be read or has no room for one round.
  privacy_account(const swarm_options& options, std::shared_ptr<ledger_store> ledger,
                  std::uint64_t rounds_before);

  [[nodiscard]] const noise_plan& planned() const { return planned_; }
  /// The last round that the budget covers; at most `rounds.max`.
  [[nodiscard]] std::uint64_t last_round() const { return last_round_; }
  [[nodiscard]] bool ends_early() const { return last_round_ < rounds_max_; }

  /// Records steps of `member` before it takes them. False: it must not, now or later.
  [[nodiscard]] bool charge(messages::node_id member, std::uint64_t steps);
  /// Returns a new secret key. With seeded noise it follows from the seed and the arguments.
  [[nodiscard]] messages::stream_key key_for(messages::node_id member,
                                             std::uint64_t purpose = 0) const;
  /// Returns `privacy.rows`, or else `rows` with noise, the same on every call for one node. The
  /// node's first `charge` pays for it.
  [[nodiscard]] std::uint64_t public_rows(messages::node_id node, std::uint64_t rows);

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
  [[nodiscard]] bool record(const optimizers::gaussian_steps& steps);
  [[nodiscard]] privacy_summary summary_after(std::uint64_t steps);

  privacy_options options_;
  std::uint64_t seed_;
  std::uint64_t rounds_max_;
  noise_plan planned_;
  std::shared_ptr<ledger_store> ledger_;
  optimizers::privacy_budget budget_;  ///< The ledger's own limit, or else that of the options.
  std::uint64_t last_round_ = 0;
  std::uint64_t steps_covered_ = 0;  ///< Of this run, up to `last_round_`.

  mutable std::mutex mutex_;
  std::vector<optimizers::gaussian_steps> due_;  ///< Recorded together with the first steps.
  std::optional<optimizers::epsilon_curve> curve_;
  std::map<messages::node_id, std::uint64_t> steps_;
  std::uint64_t charged_ = 0;  ///< The greatest of `steps_`.
  std::map<messages::node_id, std::uint64_t> row_counts_;
  std::optional<optimizers::ledger_error> refusal_;
};

}  // namespace starling::actors
