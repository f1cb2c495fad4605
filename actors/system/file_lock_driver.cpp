#include "actors/system/file_lock_driver.hpp"

#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/file.h>

namespace starling::actors {

messages::result<file_lock, lock_error> file_lock::take(const std::filesystem::path& file,
                                                        lock_options how) {
  const auto failure = [&file](lock_error::kind what, const std::string& why) {
    return messages::failure{lock_error{what, file.string() + ": " + why}};
  };
  const int flags = O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC | (how.creates_with != 0 ? O_CREAT : 0);
  descriptor opened(
      ::open(file.c_str(), flags | (how.shared ? O_RDONLY : O_RDWR), how.creates_with));
  // A local disk also locks a file that may only be read.
  if (!opened.open() && errno == EACCES)
    opened = descriptor(::open(file.c_str(), flags | O_RDONLY, how.creates_with));
  if (!opened.open()) {
    return failure(lock_error::kind::no_file,
                   std::string("cannot be opened: ") + std::strerror(errno));
  }
  while (::flock(opened.number(), (how.shared ? LOCK_SH : LOCK_EX) | (how.waits ? 0 : LOCK_NB)) !=
         0) {
    if (errno == EWOULDBLOCK) return failure(lock_error::kind::held, "another process holds it");
    if (errno == EINTR) continue;
    return failure(lock_error::kind::unsupported,
                   std::string("cannot be locked: ") + std::strerror(errno) +
                       "\nhint: use a file system with locks; Lustre needs the mount option flock");
  }
  return file_lock(std::move(opened));
}

/// Closing would not release the lock while a forked child has a copy of the descriptor.
file_lock::~file_lock() {
  if (file_.open()) ::flock(file_.number(), LOCK_UN);
}

}  // namespace starling::actors
