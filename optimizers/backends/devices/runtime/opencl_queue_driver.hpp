#pragma once

#include <cstddef>
#include <memory>

#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

namespace starling::optimizers::devices {

/// The GPUs of all platforms are numbered first, and then the other devices.
///
/// Throws: device_error.
[[nodiscard]] std::unique_ptr<device_queue> open_opencl_queue(std::size_t number);

}  // namespace starling::optimizers::devices
