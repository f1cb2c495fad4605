#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace starling::actors {

/// What must hold in every run: docs/guides/fault-simulator.md. The first ten have the names of the
/// formal model.
enum class invariant : unsigned char {
  rounds_increase,
  one_update_per_sender,
  no_stale_update,
  only_expected_senders,
  quorum_to_close,
  no_replay,
  never_both_shares,
  one_survivor_list,
  threshold_to_unmask,
  sum_is_exact,
  no_equivocation,
  agreement,
  finite_models,
  epsilon_never_falls,
  epsilon_within_budget,
  termination,
  no_crash,
  determinism,
  resume_is_exact,
  bounded_influence,
  easy_task_is_learned,
  one_result,
  epsilon_covers_recount,
  nothing_unmasked,
  update_counts_once,
  enough_hosts_finish,
  no_false_accusation,
  no_repeated_secure_round,
  micro_batch_counts_once,
  stages_agree_on_step,
  failure_is_reported,
  progress,
  no_lost_training,
  gentle_stop,
  true_counts,
  trained_rounds,
  state_is_kept,
  work_is_saved,
  one_model,
  spent_once,
};

inline constexpr auto invariant_names = std::to_array<std::string_view>({"RoundsIncrease",
                                                                         "OneUpdatePerSender",
                                                                         "NoStaleUpdate",
                                                                         "OnlyExpectedSenders",
                                                                         "QuorumToClose",
                                                                         "NoReplay",
                                                                         "NeverBothShares",
                                                                         "OneSurvivorList",
                                                                         "ThresholdToUnmask",
                                                                         "SumIsExact",
                                                                         "NoEquivocation",
                                                                         "Agreement",
                                                                         "FiniteModels",
                                                                         "EpsilonNeverFalls",
                                                                         "EpsilonWithinBudget",
                                                                         "Termination",
                                                                         "NoCrash",
                                                                         "Determinism",
                                                                         "ResumeIsExact",
                                                                         "BoundedInfluence",
                                                                         "EasyTaskIsLearned",
                                                                         "OneResult",
                                                                         "EpsilonCoversRecount",
                                                                         "NothingUnmasked",
                                                                         "UpdateCountsOnce",
                                                                         "EnoughHostsFinish",
                                                                         "NoFalseAccusation",
                                                                         "NoRepeatedSecureRound",
                                                                         "MicroBatchCountsOnce",
                                                                         "StagesAgreeOnStep",
                                                                         "FailureIsReported",
                                                                         "Progress",
                                                                         "NoLostTraining",
                                                                         "GentleStop",
                                                                         "TrueCounts",
                                                                         "TrainedRounds",
                                                                         "StateIsKept",
                                                                         "WorkIsSaved",
                                                                         "OneModel",
                                                                         "SpentOnce"});
static_assert(invariant_names.size() == static_cast<std::size_t>(invariant::spent_once) + 1);

constexpr std::string_view to_string(invariant which) {
  return invariant_names[static_cast<std::size_t>(which)];
}

/// How often each invariant was put to the test, and its first violation.
struct invariant_checks {
  struct violation {
    invariant which = invariant::no_crash;
    std::string detail;

    static auto saved_fields(auto& self) { return std::tie(self.which, self.detail); }
  };

  std::array<std::uint64_t, invariant_names.size()> counts{};  ///< By invariant.
  std::vector<violation> violations{};

  /// `describe` returns the detail, and is called only for the first violation.
  template <class Describe>
  void check(invariant which, bool holds, const Describe& describe) {
    ++counts[static_cast<std::size_t>(which)];
    if (!holds && !violated(which)) violations.push_back({which, describe()});
  }
  [[nodiscard]] bool violated(invariant which) const {
    for (const auto& one : violations) {
      if (one.which == which) return true;
    }
    return false;
  }
  [[nodiscard]] std::uint64_t count(invariant which) const {
    return counts[static_cast<std::size_t>(which)];
  }

  static auto saved_fields(auto& self) { return std::tie(self.counts, self.violations); }
};

}  // namespace starling::actors
