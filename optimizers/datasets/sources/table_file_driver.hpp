#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// An open file with a path, for a library that reads only files. It stays the same file if another
/// takes its name. Its functions throw std::runtime_error.
class table_file {
 public:
  static std::shared_ptr<const table_file> open(const std::filesystem::path& path) {
    return std::make_shared<const table_file>(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  }
  /// Nothing is written to a disk.
  static std::shared_ptr<const table_file> of_bytes(std::string_view bytes) {
    auto file = std::make_shared<const table_file>(::memfd_create("table", MFD_CLOEXEC));
    while (!bytes.empty()) {
      const auto written = ::write(file->descriptor_, bytes.data(), bytes.size());
      if (written <= 0) throw std::runtime_error("there is no memory for a copy");
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return file;
  }

  explicit table_file(int descriptor) : descriptor_(descriptor) {
    if (descriptor < 0) throw std::runtime_error("it cannot be opened");
  }
  table_file(const table_file&) = delete;
  table_file& operator=(const table_file&) = delete;
  ~table_file() { ::close(descriptor_); }

  [[nodiscard]] std::string path() const { return "/proc/self/fd/" + std::to_string(descriptor_); }
  [[nodiscard]] std::uint64_t size() const {
    return static_cast<std::uint64_t>(std::max<off_t>(::lseek(descriptor_, 0, SEEK_END), 0));
  }
  /// Shorter where the file ends.
  [[nodiscard]] std::string part(std::uint64_t offset, std::uint64_t length) const {
    const auto end = size();
    std::string bytes(std::min(length, end - std::min(offset, end)), '\0');
    for (std::size_t done = 0; done < bytes.size();) {
      const auto read = ::pread(descriptor_, bytes.data() + done, bytes.size() - done,
                                static_cast<off_t>(offset + done));
      if (read <= 0) throw std::runtime_error("it cannot be read");
      done += static_cast<std::size_t>(read);
    }
    return bytes;
  }

 private:
  int descriptor_;
};

}  // namespace starling::optimizers
