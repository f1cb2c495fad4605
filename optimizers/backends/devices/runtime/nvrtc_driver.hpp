#pragma once

#include <string>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/runtime/cuda_api_driver.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// Whether a compute capability, such as 90 for sm_90, has tensor cores for TF32 and bfloat16.
[[nodiscard]] constexpr bool has_tensor_cores(int architecture) {
  return architecture >= 80;
}

struct cubin {
  std::string binary;
  std::string log;  ///< With the assembler's count of registers and spills.
};

/// Compiles kernels for one architecture. It needs no GPU. Thread-safe.
///
/// Throws: device_error.
class nvrtc_compiler {
 public:
  struct target {
    int architecture = 0;
    int cuda_major = 0;  ///< The driver's. It cannot load what a later major version has compiled.
  };
  explicit nvrtc_compiler(target wanted);

  /// Its version and options.
  [[nodiscard]] std::string description() const;
  [[nodiscard]] cubin compile(const kernel_request& request, const std::string& text) const;

 private:
  void call(const auto& function, auto... arguments) const;

  nvrtc_api nvrtc_;
  std::vector<std::string> options_;
  std::pair<int, int> version_;
};

}  // namespace starling::optimizers::devices
