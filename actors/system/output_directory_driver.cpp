#include "actors/system/output_directory_driver.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include <unistd.h>

namespace starling::actors {

namespace fs = std::filesystem;

namespace {

/// Empty, or why the folder takes no new file.
std::string unwritable_folder(const fs::path& folder) {
  std::error_code error;
  const auto status = fs::status(folder, error);
  if (!fs::exists(status)) return "there is no folder " + folder.string();
  if (!fs::is_directory(status)) return folder.string() + " is not a folder";
  if (access(folder.c_str(), W_OK | X_OK) == 0) return "";
  return folder.string() + ": " + std::generic_category().message(errno);
}

}  // namespace

std::string output_directory::claim(const std::string& path) {
  if (path.empty()) return "names no folder";
  std::error_code error;
  if (fs::create_directories(path, error)) made_ = path;
  if (error) return path + ": cannot be made a folder: " + error.message();
  return unwritable_folder(path);
}

void output_directory::release() const {
  std::error_code ignored;
  if (!made_.empty()) fs::remove(made_, ignored);  // only while it is empty
}

}  // namespace starling::actors
