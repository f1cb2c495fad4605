#include "actors/system/task_folder_driver.hpp"

#include <string>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace starling::actors {

namespace {

constexpr std::string_view task_folder_pattern = "starling-XXXXXX";
constexpr std::string_view task_folder_prefix = "starling-";

/// The marker names its folder, so that a copy that somebody made is left alone.
std::string task_marker_of(const std::filesystem::path& folder) {
  return ".task-of-" + folder.filename().string();
}

descriptor open_task_folder(const std::filesystem::path& folder) {
  return descriptor(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

void remove_if_abandoned(const std::filesystem::path& folder) {
  const auto opened = open_task_folder(folder);
  struct stat facts {};
  if (!opened.open() || ::fstat(opened.number(), &facts) != 0 || facts.st_uid != ::geteuid())
    return;
  if (::faccessat(opened.number(), task_marker_of(folder).c_str(), F_OK, 0) != 0) return;
  if (::flock(opened.number(), LOCK_EX | LOCK_NB) != 0) return;
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
}

}  // namespace

/// The marker is written after the lock is taken, so a folder in use is never found unlocked.
task_folder::task_folder() {
  if (path().empty()) return;
  lock_ = open_task_folder(path());
  if (!lock_.open() || ::flock(lock_.number(), LOCK_EX | LOCK_NB) != 0) return;
  const descriptor marker(::openat(lock_.number(), task_marker_of(path()).c_str(),
                                   O_WRONLY | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
}

void remove_abandoned_task_folders() {
  std::error_code error;
  const auto temporary = std::filesystem::temp_directory_path(error);
  if (error) return;
  for (std::filesystem::directory_iterator all(temporary, error), end; !error && all != end;
       all.increment(error)) {
    const auto name = all->path().filename().string();
    if (name.size() == task_folder_pattern.size() && name.starts_with(task_folder_prefix))
      remove_if_abandoned(all->path());
  }
}

}  // namespace starling::actors
