#pragma once

#include <filesystem>
#include <string>

#include <sys/types.h>

#include "actors/system/descriptor_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

struct lock_error {
  enum class kind : unsigned char {
    held,         ///< By another process, and it was not to be waited for.
    no_file,      ///< The file cannot be opened.
    unsupported,  ///< The file system has no locks, as Lustre without `flock`.
  };
  kind what;
  std::string text;  ///< One sentence with the path.
};

struct lock_options {
  bool shared = false;
  bool waits = false;
  mode_t creates_with = 0;  ///< The rights of a file that is missing; 0: it must exist.
};

/// An advisory lock that also holds between the machines of a network file system. NFS needs a
/// regular file for that, which is open for writing if the lock is exclusive.
class file_lock {
 public:
  /// Follows no symbolic link.
  static messages::result<file_lock, lock_error> take(const std::filesystem::path& file,
                                                      lock_options how);

  file_lock(file_lock&&) noexcept = default;
  file_lock& operator=(file_lock&&) = delete;
  file_lock(const file_lock&) = delete;
  file_lock& operator=(const file_lock&) = delete;
  ~file_lock();

  /// From now on the lock lasts as long as the descriptor and its copies.
  descriptor release() && { return std::move(file_); }

 private:
  explicit file_lock(descriptor file) : file_(std::move(file)) {}

  descriptor file_;
};

}  // namespace starling::actors
