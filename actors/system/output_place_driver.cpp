#include "actors/system/output_place_driver.hpp"

#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "actors/system/file_lock_driver.hpp"
#include "actors/system/pending_file_driver.hpp"

namespace starling::actors {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view part_mark = ".part-";

/// -1 where the text is no number.
int number(std::string_view text) {
  int value = -1;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  return error == std::errc() && stop == end ? value : -1;
}

fs::path folder_of(const fs::path& path) {
  const auto folder = path.parent_path();
  return folder.empty() ? "." : folder;
}

std::string in_words(const fs::path& path, int error) {
  return path.string() + ": " + std::generic_category().message(error);
}

bool has_just_changed(const fs::path& part) {
  std::error_code error;
  const auto changed = fs::last_write_time(part, error);
  return !error && fs::file_time_type::clock::now() - changed < std::chrono::minutes(1);
}

/// Whether another process with this number is there that may write to a file so young. Numbers are
/// given again, and each container counts for itself.
bool may_be_at_work(int process, const fs::path& part) {
  if (process <= 0 || process == getpid()) return false;
  if (kill(process, 0) != 0 && errno == ESRCH) return false;
  return has_just_changed(part);
}

}  // namespace

output_place place_of(const fs::path& output) {
  constexpr int links_max = 40;  // as Linux has it
  std::error_code error;
  const auto own = fs::canonical("/proc/self/fd", error);
  output_place place{output};
  for (int links = 0; links < links_max; ++links) {
    const auto folder = fs::canonical(folder_of(place.path), error);
    if (!error && folder.native().starts_with("/proc/")) {
      place.as_it_is = true;
      if (folder == own) place.descriptor = number(place.path.filename().native());
      return place;
    }
    const auto next = fs::read_symlink(place.path, error);
    if (error) break;  // no link
    place.path = next.is_absolute() ? next : folder_of(place.path) / next;
  }
  const auto found = fs::status(place.path, error);
  place.as_it_is = fs::exists(found) && !fs::is_regular_file(found);
  return place;
}

std::string why_unwritable(const fs::path& output) {
  if (output.empty()) return "names no file";
  std::error_code error;
  if (fs::is_directory(output, error)) return output.string() + " is a folder, not a file";
  const auto place = place_of(output);
  if (place.descriptor >= 0) {
    const int flags = fcntl(place.descriptor, F_GETFL);
    const bool writes = flags >= 0 && (flags & O_ACCMODE) != O_RDONLY;
    return writes ? "" : in_words(output, EBADF);
  }
  // A file may be open to writing in a folder that takes no new one.
  if (access(place.path.c_str(), W_OK) == 0) return "";
  if (place.as_it_is) return in_words(output, errno);
  const auto folder = folder_of(place.path);
  const auto status = fs::status(folder, error);
  if (!fs::exists(status)) return "there is no folder " + folder.string();
  if (!fs::is_directory(status)) return folder.string() + " is not a folder";
  return access(folder.c_str(), W_OK | X_OK) == 0 ? "" : in_words(folder, errno);
}

fs::path part_of(const fs::path& path) {
  return path.string() + std::string(part_mark) + std::to_string(gettid());
}

void remove_abandoned_parts(const fs::path& output) {
  const auto place = place_of(output);
  if (place.as_it_is) return;
  const auto beginning = place.path.filename().string() + std::string(part_mark);
  std::error_code error;
  for (fs::directory_iterator all(folder_of(place.path), error), end; !error && all != end;
       all.increment(error)) {
    const auto name = all->path().filename().string();
    if (!name.starts_with(beginning)) continue;
    const int process = number(std::string_view(name).substr(beginning.size()));
    if (process < 0 || may_be_at_work(process, all->path())) continue;
    // Whoever writes it holds it. Without locks, only its age speaks for another machine's process.
    const auto lock = file_lock::take(all->path(), {});
    const bool is_unlockable = !lock && lock.error().what == lock_error::kind::unsupported;
    if (lock || (is_unlockable && !has_just_changed(all->path()))) unlink(all->path().c_str());
  }
}

}  // namespace starling::actors
