#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "optimizers/claim_check.hpp"
#include "optimizers/search/shared/journal_summary.hpp"

namespace starling::optimizers {

/// The values that other parties have claimed: which are to be checked, and who has lied. Entries
/// are named by their position in the journal, from 1.
class claim_ledger {
 public:
  /// Notes an entry that could become the result.
  void add_claim(const journal& all, std::uint64_t position);
  /// Forgets the claims that are no better than `best`.
  void forget_worse_than(const journal_entry& best);
  [[nodiscard]] bool has_claims() const { return !claims_.empty(); }

  /// Opens a check of the best claim, unless one of a claim is open.
  void check_best(const journal& all);
  /// Opens a check of any entry, unless several are waiting.
  void check_sample(const journal& all, std::uint64_t position);
  /// An entry whose point needs another call, which is then taken to be running.
  std::optional<std::uint64_t> take_check(bool only_claims);
  void give_back(std::uint64_t position) { open_.at(position).is_running = false; }

  /// Takes a call that has repeated the point of an entry.
  claim_verdict judge(const journal& all, std::uint64_t position,
                      const messages::evaluation_result& measured);

  [[nodiscard]] bool is_excluded(const std::string& party) const {
    return excluded_.contains(party);
  }

 private:
  struct open_check {
    claim_check check;
    bool is_of_claim = false;  ///< It was opened to find the result.
    bool is_running = false;
  };
  open_check& open(const journal& all, std::uint64_t position);

  std::map<entry_order, std::uint64_t> claims_;
  std::map<std::uint64_t, open_check> open_;
  measured_noise noise_;
  std::map<std::string, unsigned> doubts_;
  std::set<std::string> excluded_;
};

}  // namespace starling::optimizers
