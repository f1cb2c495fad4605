#include "actors/system/pending_file_driver.hpp"

#include <cerrno>
#include <climits>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/system/durable_write_driver.hpp"
#include "actors/system/private_file_driver.hpp"

namespace starling::actors {

namespace fs = std::filesystem;

namespace {

/// How long a reader that is expected may take for what a pipe holds.
constexpr int reader_patience_ms = 2000;

/// Never waits longer than that: a pipe that can be written takes as much as PIPE_BUF at once.
bool write_patiently(int to, std::string_view content) {
  while (!content.empty()) {
    pollfd ready{to, POLLOUT, 0};
    const int count = ::poll(&ready, 1, reader_patience_ms);
    if (count < 0 && errno == EINTR) continue;
    if (count == 0) errno = ETIMEDOUT;
    const auto piece = content.substr(0, PIPE_BUF);
    if (count <= 0 || !write_fully(to, piece)) return false;
    content.remove_prefix(piece.size());
  }
  return true;
}

bool copy_all(int from, int to) {
  off_t done = 0;
  constexpr std::size_t piece = std::size_t{1} << 30U;
  ssize_t copied = 1;
  while (copied > 0 || (copied < 0 && errno == EINTR)) copied = ::sendfile(to, from, &done, piece);
  return copied == 0 && ::fsync(to) == 0;
}

/// Whose the file was, and who could read it, stays as it was.
void take_over_rights(const fs::path& from, int file) {
  struct stat found{};
  if (::stat(from.c_str(), &found) != 0) return;
  static_cast<void>(!::fchown(file, found.st_uid, found.st_gid));  // root alone can
  ::fchmod(file, found.st_mode & 07777U);
}

/// So that root does not lock a user out of a file in that user's folder. Whoever has put a file
/// into somebody else's folder does not get the new content.
void keep_owner_at_home(const fs::path& from, int file) {
  struct stat found{};
  struct stat folder{};
  const auto parent = from.has_parent_path() ? from.parent_path() : fs::path(".");
  if (::stat(from.c_str(), &found) == 0 && ::stat(parent.c_str(), &folder) == 0 &&
      found.st_uid == folder.st_uid)
    static_cast<void>(!::fchown(file, found.st_uid, found.st_gid));
}

bool is_for_owner_only(int file) {
  struct stat found{};
  return ::fstat(file, &found) == 0 && (found.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

}  // namespace

std::string why(const fs::path& path, const char* what) {
  return path.string() + ": " + what + ": " + std::strerror(errno);
}

pending_file::pending_file(fs::path path, reader of_pipe)
    : named_(std::move(path)),
      reader_(of_pipe),
      place_(place_of(named_)),
      pending_(part_of(place_.path)) {}

pending_file::~pending_file() {
  if (made_) ::unlink(pending_.c_str());
}

std::string pending_file::write_as_it_is(const pieces& content, int flags) {
  const bool waits = reader_ == reader::awaited;
  const int more = O_WRONLY | O_CLOEXEC | O_NOCTTY | (waits ? 0 : O_NONBLOCK);
  const descriptor file(place_.descriptor >= 0 ? ::fcntl(place_.descriptor, F_DUPFD_CLOEXEC, 0)
                                               : ::open(place_.path.c_str(), more | flags));
  const bool written =
      file.open() && content([&](std::string_view piece) {
        return waits ? write_fully(file.number(), piece) : write_patiently(file.number(), piece);
      });
  return written && flush_file(file.number()) ? std::string() : why(named_, "cannot be written");
}

std::string pending_file::write(std::string_view content, std::optional<fs::perms> who) {
  return write_pieces([content](const auto& take) { return take(content); }, who);
}

std::string pending_file::write_pieces(const pieces& content, std::optional<fs::perms> who) {
  if (place_.as_it_is) return write_as_it_is(content, 0);
  ::unlink(pending_.c_str());  // left by a process of the same number that was killed
  const int flags = O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC;
  const auto usual = fs::perms::owner_read | fs::perms::owner_write | fs::perms::group_read |
                     fs::perms::group_write | fs::perms::others_read | fs::perms::others_write;
  held_.emplace(::open(pending_.c_str(), flags, static_cast<mode_t>(who.value_or(usual))));
  if (!held_->open()) {
    const int error = errno;
    const bool closed = error == EACCES || error == EPERM || error == EROFS;
    if (closed && ::access(place_.path.c_str(), W_OK) == 0) {
      place_.as_it_is = true;
      if (who == private_file_mode) make_private_file(place_.path);
      return write_as_it_is(content, O_TRUNC);
    }
    errno = error;
    return why(named_, "cannot be written");
  }
  made_ = true;
  ::flock(held_->number(), LOCK_EX | LOCK_NB);  // nobody takes it for abandoned
  if (who) {
    keep_owner_at_home(place_.path, held_->number());
  } else {
    take_over_rights(place_.path, held_->number());
  }
  const bool written =
      content([this](std::string_view piece) { return write_fully(held_->number(), piece); }) &&
      ::fsync(held_->number()) == 0;
  return written ? std::string() : why(named_, "cannot be written");
}

std::string pending_file::publish(bool replace) {
  if (place_.as_it_is) return {};
  if (!replace) {
    if (::link(pending_.c_str(), place_.path.c_str()) != 0) {
      if (errno == EEXIST) return named_.string() + " is there already; --force replaces it";
      return why(named_, "cannot be written");
    }
  } else if (::rename(pending_.c_str(), place_.path.c_str()) == 0) {
    made_ = false;
  } else {
    // Mounted by itself, as containers have single files, or somebody else's who shares it.
    const bool fixed = errno == EBUSY || errno == EPERM || errno == EACCES;
    if (fixed && held_ && is_for_owner_only(held_->number())) make_private_file(place_.path);
    const descriptor there(fixed ? ::open(place_.path.c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC)
                                 : -1);
    if (!there.open() || !copy_all(held_->number(), there.number())) {
      return why(named_, "cannot be written");
    }
  }
  flush_directory(place_.path.parent_path());
  return {};
}

std::string pending_file::replace_with(std::string_view content, std::optional<fs::perms> who) {
  const auto problem = write(content, who);
  return problem.empty() ? publish(true) : problem;
}

bool replace_locked_file(const fs::path& path, std::string_view content) {
  const std::string pending = path.string() + ".new";
  ::unlink(pending.c_str());
  const descriptor file(::open(pending.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666));
  if (!file.open()) return false;
  take_over_rights(path, file.number());
  return write_fully(file.number(), content) && ::fsync(file.number()) == 0 &&
         ::rename(pending.c_str(), path.c_str()) == 0 && flush_directory(path.parent_path());
}

}  // namespace starling::actors
