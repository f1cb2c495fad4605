#pragma once

#include <span>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

// The call NoisySums: a histogram, or bounded sums, with the Gaussian mechanism.

/// Throws: std::runtime_error for wrong attributes.
tensor_type noisy_sums_type(const node& call);

/// `groups` is ignored unless the call has some. The noise comes from the system's entropy.
tensor noisy_sums(const node& call, std::span<const double> groups, std::span<const double> values);

}  // namespace starling::programs
