// Replaces the other sources of this folder in a build with STARLING_DEVICES=OFF.

#include <stdexcept>

#include "optimizers/backends/devices/device_driver.hpp"

namespace starling::optimizers {

namespace {

constexpr const char* devices_left_out =
    "this build has no OpenCL or CUDA support; configure it with -DSTARLING_DEVICES=ON";

}  // namespace

std::shared_ptr<matrix_device> open_opencl() {
  throw std::runtime_error(devices_left_out);
}

std::shared_ptr<matrix_device> open_cuda() {
  throw std::runtime_error(devices_left_out);
}

}  // namespace starling::optimizers
