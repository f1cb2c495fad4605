#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace starling::optimizers::devices {

/// Compiled kernels on disk. Threads and processes may share a folder. A damaged entry is a miss,
/// and nothing is stored where the folder cannot be written.
class kernel_cache {
 public:
  /// `compiler`: all that a binary depends on besides its text, such as device, version and
  /// options.
  kernel_cache(std::filesystem::path folder, std::string compiler);

  /// `starling/kernels` below `XDG_CACHE_HOME` or ~/.cache; without either, empty: no cache.
  [[nodiscard]] static std::filesystem::path default_folder();

  [[nodiscard]] bool has_folder() const { return !folder_.empty(); }
  [[nodiscard]] std::optional<std::string> find(std::string_view text) const;
  void store(std::string_view text, std::string_view binary) const;

 private:
  std::filesystem::path folder_;
  std::string compiler_;
};

}  // namespace starling::optimizers::devices
