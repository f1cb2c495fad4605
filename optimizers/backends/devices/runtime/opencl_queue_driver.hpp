#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>

#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

namespace starling::optimizers::devices {

/// The GPUs of all platforms are numbered first, and then the other devices.
///
/// `cache` is the folder for compiled kernels. By default a processor has none: PoCL has its own,
/// and would compile every entry point of a file once more to give a binary.
///
/// Throws: device_error.
[[nodiscard]] std::unique_ptr<device_queue> open_opencl_queue(
    std::size_t number, const std::optional<std::filesystem::path>& cache = std::nullopt);

}  // namespace starling::optimizers::devices
