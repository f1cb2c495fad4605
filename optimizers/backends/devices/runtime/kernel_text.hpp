#pragma once

#include <functional>
#include <optional>
#include <string>

#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// Returns the text of a file of `kernels/` by its name, or none if there is no such file.
using kernel_files = std::function<std::optional<std::string>(const std::string& name)>;

/// What either compiler is given: the request's macros, the prelude, and its file with all that it
/// includes. The compiler's messages have the files' own names and lines.
///
/// Throws: device_error if a file is missing or includes itself.
[[nodiscard]] std::string kernel_text(const kernel_request& request, const kernel_files& files,
                                      bool has_tensor_cores);

/// The error for a kernel that a compiler has rejected with `log`.
[[nodiscard]] device_error compilation_error(const kernel_request& request, const std::string& log);

}  // namespace starling::optimizers::devices
