#include "actors/jobs/store/disk_space_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace starling::actors {

namespace {

/// A file system that reports no size, as some virtual ones do, is taken to be large.
std::filesystem::space_info space_around(const std::filesystem::path& file) {
  constexpr std::uintmax_t large = std::uintmax_t{1} << 60U;
  std::error_code error;
  const auto space = std::filesystem::space(file.parent_path(), error);
  if (error || space.capacity == 0 || space.capacity > large) return {large, large, large};
  return space;
}

std::int64_t size_or_zero(const std::filesystem::path& file) {
  std::error_code error;
  const auto size = file_size(file, error);
  return error ? 0 : static_cast<std::int64_t>(size);
}

std::int64_t usual_log_limit(std::int64_t capacity) {
  return std::clamp(capacity / 32, disk_space::log_bytes_min, disk_space::log_bytes_max);
}

}  // namespace

disk_space::disk_space(const std::filesystem::path& database_file)
    : database_file_(absolute(database_file)),
      reserve_file_(std::filesystem::path(database_file_).replace_extension("reserve")),
      capacity_(static_cast<std::int64_t>(space_around(database_file_).capacity)),
      reserve_bytes_(std::clamp(capacity_ / 8, reserve_bytes_min, reserve_bytes_max)),
      holds_reserve_(size_or_zero(reserve_file_) >= reserve_bytes_) {}

std::int64_t disk_space::room(write_kind kind, std::int64_t database_bytes) const {
  const auto available = static_cast<std::int64_t>(space_around(database_file_).available);
  const auto growth = std::max<std::int64_t>(0, database_bytes - size_or_zero(database_file_));
  const auto free = available - growth;
  if (kind == write_kind::deletion) return free;
  if (kind == write_kind::progress) return free - std::max(reserve_bytes_ / 4, log_bytes_min);
  return free - 2 * usual_log_limit(capacity_) - (reserve_bytes_ - reserve_held());
}

std::int64_t disk_space::log_limit() const {
  return holds_reserve_ ? usual_log_limit(capacity_) : log_bytes_min;
}

void disk_space::hold_reserve() {
  if (holds_reserve_) return;
  const int file = ::open(reserve_file_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return;
  holds_reserve_ = ::posix_fallocate(file, 0, reserve_bytes_) == 0;
  ::close(file);
  if (!holds_reserve_) release_reserve();
}

bool disk_space::release_reserve() {
  holds_reserve_ = false;
  return ::unlink(reserve_file_.c_str()) == 0;
}

}  // namespace starling::actors
