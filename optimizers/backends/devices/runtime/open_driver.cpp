#include "optimizers/backends/devices/runtime/open_driver.hpp"

#include <utility>

#include "optimizers/backends/devices/runtime/cuda_queue_driver.hpp"
#include "optimizers/backends/devices/runtime/opencl_queue_driver.hpp"

namespace starling::optimizers::devices {

std::shared_ptr<device> open_device(driver_kind driver, std::size_t number, kernel_files files) {
  auto queue = driver == driver_kind::cuda ? open_cuda_queue(number) : open_opencl_queue(number);
  return make_queued_device(std::move(queue), std::move(files));
}

}  // namespace starling::optimizers::devices
