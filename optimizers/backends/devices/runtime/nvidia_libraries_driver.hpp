#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "optimizers/core/machine/shared_library_driver.hpp"

namespace starling::optimizers::devices {

inline constexpr int cuda_major_min = 12;

/// The folders in which pip's `nvidia-*` packages or a toolkit may have put libraries. They are
/// those of the interpreter that has loaded Starling, `VIRTUAL_ENV`, the `python3` on `PATH`,
/// `CONDA_PREFIX`, ~/.local, `CUDA_HOME` and /usr/local/cuda, in that order.
[[nodiscard]] std::vector<std::filesystem::path> nvidia_folders();

/// Loads lib`name`.so of the newest CUDA up to `major_max`, from the system's places or else from
/// `nvidia_folders`. `package`: pip's name for it.
///
/// Throws: device_error.
[[nodiscard]] shared_library load_nvidia_library(const std::string& name, int major_max,
                                                 const std::string& package);

}  // namespace starling::optimizers::devices
