#pragma once

#include <sys/mman.h>
#include <unistd.h>
#include <stdexcept>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// Gives bytes a path, for a library that reads only files. Nothing is written to a disk.
class memory_file {
 public:
  /// Throws: std::runtime_error.
  explicit memory_file(std::string_view bytes) : descriptor_(::memfd_create("table", MFD_CLOEXEC)) {
    while (!bytes.empty()) {
      const auto written = ::write(descriptor_, bytes.data(), bytes.size());
      if (written <= 0) {
        ::close(descriptor_);
        throw std::runtime_error("there is no memory for a copy");
      }
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
  }
  memory_file(const memory_file&) = delete;
  memory_file& operator=(const memory_file&) = delete;
  ~memory_file() { ::close(descriptor_); }

  [[nodiscard]] std::string path() const { return "/proc/self/fd/" + std::to_string(descriptor_); }

 private:
  int descriptor_;
};

}  // namespace starling::optimizers
