#pragma once

#include <cstdint>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/run_result.hpp"
#include "optimizers/search/shared/shared_search.hpp"

// What the user is told of a shared search. Entries are numbered from 1.

namespace starling::actors {

std::string failure_text(const optimizers::journal& all, std::uint64_t entry);
/// `check`: the entry that has the verdict.
std::string false_claim_text(const optimizers::journal& all, std::uint64_t check);

/// The entries before a better point than `point` was found; all if it has never been the best.
optimizers::journal entries_with_best(const optimizers::journal& all,
                                      const messages::tensor& point);

/// Gives the result its best point, its outcome and its warnings.
void add_search_outcome(const optimizers::journal& all, const optimizers::search_terms& terms,
                        const search_options& options, run_result& result);
/// The same on another host than the coordinator's.
void add_search_outcome(const messages::search_status& last, const optimizers::search_terms& terms,
                        const search_options& options, run_result& result);

}  // namespace starling::actors
