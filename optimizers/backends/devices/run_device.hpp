#pragma once

#include <memory>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/core/gradient/compute_device.hpp"

namespace starling::optimizers::devices {

/// The device as a run sees it.
[[nodiscard]] std::shared_ptr<compute_device> for_run(std::shared_ptr<device> opened);

}  // namespace starling::optimizers::devices
