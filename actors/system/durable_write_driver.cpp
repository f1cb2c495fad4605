#include "actors/system/durable_write_driver.hpp"

#include <cerrno>
#include <string>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "actors/system/descriptor_driver.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

namespace {

bool append_under_lock(int file, std::string_view lines) {
  const auto size = ::lseek(file, 0, SEEK_END);
  char last = '\n';
  if (size > 0 && ::pread(file, &last, 1, size - 1) != 1) return false;
  const auto text = (last == '\n' ? "" : "\n") + std::string(lines);
  if (write_fully(file, text) && flush_file(file)) return true;
  // Half a line, on a full disk, would make the whole file malformed.
  const int cause = errno;
  [[maybe_unused]] const bool restored = ::ftruncate(file, size) == 0;
  errno = cause;
  return false;
}

}  // namespace

bool write_fully(int file, std::string_view content) {
  while (!content.empty()) {
    const auto written = ::write(file, content.data(), content.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    content.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

bool flush_file(int file) {
  return ::fsync(file) == 0 || errno == EINVAL || errno == ENOTSUP;
}

bool flush_directory(const std::filesystem::path& directory) {
  const descriptor names(
      ::open(directory.empty() ? "." : directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return names.open() && flush_file(names.number());
}

bool append_lines(int file, std::string_view lines) {
  STARLING_ASSERT(lines.ends_with('\n'), "only whole lines can be appended");
  // A file system without locks still appends.
  while (::flock(file, LOCK_EX) != 0 && errno == EINTR) continue;
  const bool appended = append_under_lock(file, lines);
  const int cause = errno;
  ::flock(file, LOCK_UN);
  errno = cause;
  return appended;
}

}  // namespace starling::actors
