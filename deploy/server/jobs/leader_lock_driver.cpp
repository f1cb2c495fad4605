#include "deploy/server/jobs/leader_lock_driver.hpp"

#include <array>
#include <system_error>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace starling::deploy {

namespace {

[[noreturn]] void throw_lock_file_error(const std::filesystem::path& path) {
  throw std::system_error(errno, std::generic_category(), path.string());
}

actors::descriptor open_lock_file(const std::filesystem::path& path) {
  actors::descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (!file.open()) throw_lock_file_error(path);
  return file;
}

}  // namespace

leader_lock::leader_lock(const std::filesystem::path& directory)
    : path_(directory / "leader.lock"),
      leader_file_(open_lock_file(path_)),
      standby_file_(open_lock_file(directory / "standby.lock")) {
  release();
}

bool leader_lock::try_acquire() {
  if (::flock(leader_file_.number(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) throw_lock_file_error(path_);
    return false;
  }
  ::flock(standby_file_.number(), LOCK_UN);
  if (::ftruncate(leader_file_.number(), 0) != 0) throw_lock_file_error(path_);
  return true;
}

void leader_lock::release() {
  ::flock(leader_file_.number(), LOCK_UN);
  ::flock(standby_file_.number(), LOCK_SH);
}

bool leader_lock::has_standby() const {
  if (::flock(standby_file_.number(), LOCK_EX | LOCK_NB) != 0) return true;
  ::flock(standby_file_.number(), LOCK_UN);
  return false;
}

void leader_lock::publish(const leader_address& own) {
  const auto line = own.address + ' ' + own.token + '\n';
  if (::pwrite(leader_file_.number(), line.data(), line.size(), 0) != std::ssize(line))
    throw_lock_file_error(path_);
}

std::optional<leader_address> leader_lock::leader() const {
  std::array<char, 128> buffer{};
  const auto size = ::pread(leader_file_.number(), buffer.data(), buffer.size(), 0);
  const std::string line(buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  const auto space = line.find(' ');
  if (space == std::string::npos || !line.ends_with('\n')) return std::nullopt;
  return leader_address{line.substr(0, space), line.substr(space + 1, line.size() - space - 2)};
}

locked_directory lock_free_directory(const std::filesystem::path& path) {
  for (int number = 1;; ++number) {
    const auto name = path.string() + (number == 1 ? "" : '-' + std::to_string(number));
    auto lock = open_lock_file(name + ".lock");
    if (::flock(lock.number(), LOCK_EX | LOCK_NB) == 0) return {name, std::move(lock)};
    if (errno != EWOULDBLOCK) throw_lock_file_error(name + ".lock");
  }
}

}  // namespace starling::deploy
