#pragma once

#include <cstddef>
#include <memory>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/backends/devices/runtime/kernel_files_driver.hpp"

namespace starling::optimizers::devices {

/// Opens a new queue, with memory of its own. CUDA numbers its GPUs as `CUDA_VISIBLE_DEVICES` lists
/// them. OpenCL numbers the GPUs of all platforms first, and then its other devices.
///
/// Throws: device_error, which names what is missing and the remedy, or the devices that exist.
[[nodiscard]] std::shared_ptr<device> open_device(driver_kind driver, std::size_t number,
                                                  kernel_files files = default_kernel_files());

}  // namespace starling::optimizers::devices
