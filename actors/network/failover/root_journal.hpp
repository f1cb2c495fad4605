#pragma once

#include <map>
#include <memory>

#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/reports/member_report.hpp"

namespace starling::actors {

/// Puts the root's state after each round together from the reports of the aggregators.
class root_journal {
 public:
  root_journal() = default;
  explicit root_journal(const root_term& term) {
    if (term.from) memories_ = term.from->memories;
  }

  void add(const member_report& report, bool is_root) {
    if (!report.replica) return;
    memories_[report.member] = report.replica->memories.at(report.member);
    if (is_root) (rounds_[report.round.value] = *report.replica).memories = memories_;
  }

  [[nodiscard]] bool has(std::uint64_t round) const { return rounds_.contains(round); }
  /// The root must have reported the round.
  root_state take(std::uint64_t round) {
    auto state = std::move(rounds_.at(round));
    rounds_.erase(rounds_.begin(), rounds_.upper_bound(round));
    return state;
  }

 private:
  decltype(root_state::memories) memories_;
  std::map<std::uint64_t, root_state> rounds_;  ///< Until the monitor has judged them.
};

}  // namespace starling::actors
