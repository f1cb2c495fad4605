#pragma once

#include <filesystem>

namespace starling::actors {

/// A folder among the system's temporary ones that this user alone can read, for as long as this
/// lives.
class passing_folder {
 public:
  passing_folder();
  passing_folder(const passing_folder&) = delete;
  passing_folder& operator=(const passing_folder&) = delete;
  ~passing_folder();
  /// Empty where none could be made.
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace starling::actors
