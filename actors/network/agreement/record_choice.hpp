#pragma once

#include <optional>
#include <span>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/result_record.hpp"

namespace starling::actors {

// Pure functions of what the hosts have said: hosts that have heard the same choose the same.

/// One host's record.
struct host_statement {
  std::size_t host = 0;
  std::size_t weight = 0;  ///< Its training nodes; 0 for a coordinator, an observer or a guest.
  const agreed_record* record = nullptr;
};

std::size_t total_weight(std::span<const host_statement> all);

/// The f of the swarm, but less than half of the weight that is here.
std::size_t liars_among(const plan& run, std::span<const host_statement> all);

/// A record that more than `liars` of the weight stands behind, so at least one honest host; none
/// where there is no such record. Unless `whole`, only the models and the endings are compared.
std::optional<agreed_record> backed_record(std::span<const host_statement> all, std::size_t liars,
                                           bool whole);

/// The record with the median number of rounds. `all` must not be empty.
agreed_record middle_record(std::vector<host_statement> all);

/// Whether honest training may have led from `start` to `other`, if it has led to `own` in this
/// share of the rounds. An empty `start` is the origin, and without `own` nothing is within reach.
bool is_within_reach(const messages::tensor& other, const messages::tensor& own,
                     const messages::tensor& start, double share_of_rounds);

/// Each host's part in a run of `rounds`, from the reports of all.
std::vector<site_record> merged_sites(const plan& run, std::span<const host_statement> reports,
                                      std::uint64_t rounds);

}  // namespace starling::actors
