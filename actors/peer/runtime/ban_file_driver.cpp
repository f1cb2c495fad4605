#include "actors/peer/runtime/ban_file_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <fstream>
#include <sstream>
#include <stdexcept>

#include "actors/system/pending_file_driver.hpp"

namespace starling::actors {

peer_ban_file::peer_ban_file(std::filesystem::path file) : file_(std::move(file)) {
  if (const auto problem = read(); !problem.empty()) throw std::runtime_error(problem);
}

void peer_ban_file::watch(callbacks watcher) {
  const std::scoped_lock lock(mutex_);
  watcher_ = std::move(watcher);
  announce();
}

void peer_ban_file::refresh() {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
}

void peer_ban_file::refresh_under_lock() {
  if (current_version() == read_version_) return;
  const auto problem = read();
  if (problem.empty()) return announce();
  if (watcher_.warn) watcher_.warn(problem + "; the bans stay as they were");
}

void peer_ban_file::add(const messages::peer_id& peer, const std::string& reason) {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
  if (in_file_.contains(peer)) return announce();
  const bool written = !file_.empty() && append(to_text(banned_peers{{peer, reason}}));
  (written ? in_file_ : unwritten_)[peer] = reason;
  if (!written && !file_.empty() && watcher_.warn)
    watcher_.warn(file_.string() + ": cannot be written; the ban ends with this process");
  announce();  // an older list may be on its way
}

bool peer_ban_file::remove(const messages::peer_id& peer) {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
  if (in_file_.contains(peer)) {
    const auto text = read_text();
    if (!text) throw std::runtime_error(text.error());
    std::istringstream lines(*text);
    std::string kept;
    for (std::string line; std::getline(lines, line);) {
      const auto named = banned_from_text(line);
      if (!named || !named->contains(peer)) kept += line + '\n';
    }
    auto problem = pending_file(file_).replace_with(kept);
    if (!problem.empty()) throw std::runtime_error(problem);
  }
  const bool was_banned = in_file_.erase(peer) + unwritten_.erase(peer) > 0;
  if (was_banned) announce();
  return was_banned;
}

peer_ban_file::version peer_ban_file::current_version() const {
  std::error_code missing;
  return {std::filesystem::last_write_time(file_, missing),
          std::filesystem::file_size(file_, missing)};
}

messages::result<std::string, std::string> peer_ban_file::read_text() const {
  using std::filesystem::file_type;
  std::error_code error;
  const auto type = std::filesystem::status(file_, error).type();
  if (type == file_type::not_found) return std::string();
  if (type != file_type::regular) return messages::failure{file_.string() + ": is not a file"};
  if (current_version().size > ban_text_max)
    return messages::failure{file_.string() + ": longer than 16 MiB"};
  std::ifstream in(file_, std::ios::binary);
  if (!in) return messages::failure{why(file_, "cannot be read")};
  std::ostringstream all;
  all << in.rdbuf();
  auto text = std::move(all).str();
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark)) text.erase(0, byte_order_mark.size());
  return text;
}

std::string peer_ban_file::read() {
  read_version_ = current_version();
  const auto text = read_text();
  if (!text) return text.error();
  auto bans = banned_from_text(*text);
  if (!bans) return file_.string() + ": " + bans.error();
  in_file_ = *std::move(bans);
  return {};
}

bool peer_ban_file::append(const std::string& line) const {
  const descriptor file(::open(file_.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666));
  if (!file.open()) return false;
  const auto size = ::lseek(file.number(), 0, SEEK_END);
  char last = '\n';  // an editor may have left the last line open
  if (size > 0 && ::pread(file.number(), &last, 1, size - 1) != 1) return false;
  const auto text = last == '\n' ? line : '\n' + line;
  const auto written = ::write(file.number(), text.data(), text.size());
  if (written == std::ssize(text)) return true;
  // Half a line, on a full disk, would make the whole file malformed.
  [[maybe_unused]] const bool restored = written <= 0 || ::ftruncate(file.number(), size) == 0;
  return false;
}

void peer_ban_file::announce() const {
  if (!watcher_.changed) return;
  auto all = in_file_;
  all.insert(unwritten_.begin(), unwritten_.end());
  watcher_.changed(all);
}

}  // namespace starling::actors
