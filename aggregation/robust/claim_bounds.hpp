#pragma once

#include <cstddef>
#include <span>
#include <utility>
#include <vector>

#include "aggregation/rule.hpp"

namespace starling::aggregation {

// Bounds on what nodes claim beside their parameters. `byzantine` is f; where there are fewer than
// 2 f + 1 claims, it is the largest minority.

/// Returns the largest weight that a claim may have. It is at most the largest honest claim, and f
/// claims then hold a share of at most (f / n + 1 / 2) / 2. `weights` must not be empty.
///
/// Paper: Portnoy et al., "Towards Federated Learning with Byzantine-Robust Client Weighting",
/// 2022.
double weight_limit(std::vector<double> weights, std::size_t byzantine);

struct weighted_claim {
  double value = 0;
  double weight = 1;
};

/// Returns the winsorised mean with limited weights, which lies between two honest values. NaN
/// counts as the largest value. Equal values give exactly that value, and no values give NaN.
double bounded_mean(std::span<const weighted_claim> claims, std::size_t byzantine);

/// Limits the example counts and winsorises the scores. `by_samples`: the weights contain the
/// counts, and shrink with them.
void bound_claims(std::span<messages::contribution> all, std::size_t byzantine, bool by_samples);

}  // namespace starling::aggregation
