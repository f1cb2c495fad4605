#pragma once

#include "optimizers/backends/devices/runtime/kernel_text.hpp"

namespace starling::optimizers::devices {

/// The files of the folder that `STARLING_KERNELS` names, or else those that the build has
/// embedded.
[[nodiscard]] kernel_files default_kernel_files();

}  // namespace starling::optimizers::devices
