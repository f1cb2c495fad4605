#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "messages/types/device_arithmetic.hpp"
#include "optimizers/backends/devices/rules/device_call.hpp"

// The sums of as many blocks of columns as fit `scratch_bytes`, and of one at least, are taken in
// one launch. The results do not depend on that number.

namespace starling::optimizers::devices {

[[nodiscard]] std::vector<double> distances_to_point(device_call& call,
                                                     std::span<const messages::tensor> rows,
                                                     const messages::tensor& point,
                                                     const messages::sum_order& order,
                                                     std::size_t scratch_bytes);

/// Shape: rows × rows.
[[nodiscard]] std::vector<double> distances_of_pairs(device_call& call,
                                                     std::span<const messages::tensor> rows,
                                                     messages::precision of,
                                                     const messages::sum_order& order,
                                                     std::size_t scratch_bytes);

}  // namespace starling::optimizers::devices
