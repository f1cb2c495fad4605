#pragma once

#include <cstddef>
#include <memory>

#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

namespace starling::optimizers::devices {

/// The GPUs are numbered as `CUDA_VISIBLE_DEVICES` lists them.
///
/// Throws: device_error.
[[nodiscard]] std::unique_ptr<device_queue> open_cuda_queue(std::size_t number);

}  // namespace starling::optimizers::devices
