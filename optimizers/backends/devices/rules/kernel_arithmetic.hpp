#pragma once

#include <cstddef>
#include <memory>

#include "messages/types/device_arithmetic.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// As `arithmetic_on`. An operation takes its partial results in turns of `scratch_bytes`, which
/// changes none of its bits.
[[nodiscard]] std::shared_ptr<const messages::device_arithmetic> make_kernel_arithmetic(
    std::shared_ptr<device> on, std::size_t scratch_bytes);

}  // namespace starling::optimizers::devices
