#include "optimizers/backends/devices/runtime/kernel_files_driver.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "optimizers/backends/devices/kernels/all.hpp"

namespace starling::optimizers::devices {

kernel_files default_kernel_files() {
  const char* const named = std::getenv("STARLING_KERNELS");
  if (named == nullptr || *named == '\0') {
    return [](const std::string& name) -> std::optional<std::string> {
      for (const auto& [file, text] : embedded::all_cl) {
        if (file == name) return std::string(text);
      }
      return std::nullopt;
    };
  }
  return [folder = std::filesystem::path(named)](const std::string& name) {
    const std::ifstream file(folder / name);
    if (!file) {
      throw device_error(device_error::kind::compilation,
                         (folder / name).string() +
                             " cannot be read\nhint: STARLING_KERNELS must name a copy of the "
                             "folder optimizers/backends/devices/kernels");
    }
    std::ostringstream text;
    text << file.rdbuf();
    return std::optional(std::move(text).str());
  };
}

}  // namespace starling::optimizers::devices
