#pragma once

#include <memory>

#include "optimizers/core/kernels/device.hpp"

namespace starling::optimizers {

/// The first GPU that OpenCL knows, or else its first device of any kind.
/// Throws: std::runtime_error with the library that is missing, or with what it says.
std::shared_ptr<matrix_device> open_opencl();

/// The first of `CUDA_VISIBLE_DEVICES`. Throws: the same.
std::shared_ptr<matrix_device> open_cuda();

}  // namespace starling::optimizers
