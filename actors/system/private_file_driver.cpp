#include "actors/system/private_file_driver.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include "actors/system/descriptor_driver.hpp"

namespace starling::actors {

void make_private_file(const std::filesystem::path& path) {
  struct stat found{};
  // An existing file is not opened: closing it would release this process's locks on it.
  if (::stat(path.c_str(), &found) != 0) {
    const descriptor created(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK,
                                    static_cast<mode_t>(private_file_mode)));
  } else if (S_ISREG(found.st_mode)) {
    ::chmod(path.c_str(), found.st_mode & S_IRWXU);
  }
}

}  // namespace starling::actors
