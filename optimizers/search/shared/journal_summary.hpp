#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "optimizers/journal.hpp"

namespace starling::optimizers {

/// One number by which optimizers can rank: feasible points by value, then the others by their
/// violation, and last +∞ for what has failed.
double rank_of(const journal_entry& entry);
[[nodiscard]] inline bool is_feasible(const journal_entry& entry) {
  return entry.has_value() && violation_of(entry.result.outputs) == 0;
}

/// Orders entries by rank. The point's number breaks ties, so that timing does not.
using entry_order = std::pair<double, std::uint64_t>;
[[nodiscard]] inline entry_order order_of(const journal_entry& entry) {
  return {rank_of(entry), entry.number};
}

/// What follows from a journal, entry by entry.
struct journal_summary {
  std::uint64_t entries = 0;
  std::uint64_t failed = 0;
  std::uint64_t checks = 0;
  std::shared_ptr<const journal_entry> best{};  ///< Of those that need no check, or have had it.
  std::uint64_t best_entry = 0;                 ///< From 1.

  /// Takes the next entry of `all`. Returns whether `best` has changed.
  bool add_next(const journal& all);
};

}  // namespace starling::optimizers
