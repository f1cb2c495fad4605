#include "actors/network/host/bans/ban_list_driver.hpp"

#include <fcntl.h>

#include <fstream>
#include <sstream>
#include <stdexcept>

#include "actors/system/durable_write_driver.hpp"
#include "actors/system/pending_file_driver.hpp"

namespace starling::actors {

namespace {

/// Rewrites a ban file whose content is `text`, without the peer's lines and with `new_line` at its
/// end. Returns what went wrong, or nothing.
std::string rewrite_bans(const std::filesystem::path& file,
                         const messages::result<std::string, std::string>& text,
                         const messages::peer_id& peer, const std::string& new_line) {
  if (!text) return text.error();
  std::istringstream lines(*text);
  std::string kept;
  for (std::string line; std::getline(lines, line);) {
    const auto named = banned_from_text(line);
    if (!named || !named->contains(peer)) kept += line + '\n';
  }
  return pending_file(file).replace_with(kept + new_line);
}

}  // namespace

ban_list::ban_list(std::filesystem::path file, bool writable)
    : file_(std::move(file)), writable_(writable && !file_.empty()) {}

std::string ban_list::read() {
  const std::scoped_lock lock(mutex_);
  return read_under_lock();
}

bool ban_list::holds(const messages::peer_id& peer) {
  const std::scoped_lock lock(mutex_);
  if (const auto now = std::chrono::steady_clock::now(); now >= next_refresh_) {
    next_refresh_ = now + std::chrono::seconds(1);
    refresh_under_lock();
  }
  return in_file_.contains(peer) || unwritten_.contains(peer);
}

std::string ban_list::reason(const messages::peer_id& peer) {
  return all()[peer];
}

banned_peers ban_list::all() {
  const std::scoped_lock lock(mutex_);
  return all_under_lock();
}

void ban_list::watch(callbacks watcher) {
  const std::scoped_lock lock(mutex_);
  watcher_ = std::move(watcher);
  announce();
}

void ban_list::refresh() {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
}

void ban_list::refresh_under_lock() {
  if (current_version() == read_version_) return;
  const auto problem = read_under_lock();
  if (problem.empty()) return announce();
  if (watcher_.warn) watcher_.warn(problem + "; the bans stay as they were");
}

std::string ban_list::add(const messages::peer_id& peer, const std::string& reason) {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
  const auto known = in_file_.find(peer);
  const auto line = to_text(banned_peers{{peer, reason}});
  std::string problem;
  if (writable_ && known == in_file_.end()) {
    problem = append(line);
  } else if (writable_ && known->second != reason) {
    problem = rewrite_bans(file_, read_text(), peer, line);
  }
  (writable_ && problem.empty() ? in_file_ : unwritten_)[peer] = reason;
  if (!problem.empty() && watcher_.warn)
    watcher_.warn(problem + "; the ban ends with this process");
  announce();  // an older list may be on its way
  return problem;
}

bool ban_list::remove(const messages::peer_id& peer) {
  const std::scoped_lock lock(mutex_);
  refresh_under_lock();
  if (in_file_.contains(peer)) {
    const auto problem = rewrite_bans(file_, read_text(), peer, "");
    if (!problem.empty()) throw std::runtime_error(problem);
  }
  const bool was_banned = in_file_.erase(peer) + unwritten_.erase(peer) > 0;
  if (was_banned) announce();
  return was_banned;
}

ban_list::version ban_list::current_version() const {
  std::error_code missing;
  return {std::filesystem::last_write_time(file_, missing),
          std::filesystem::file_size(file_, missing)};
}

messages::result<std::string, std::string> ban_list::read_text() const {
  using std::filesystem::file_type;
  std::error_code error;
  const auto type = std::filesystem::status(file_, error).type();
  if (type == file_type::not_found || file_ == "/dev/null") return std::string();
  if (type != file_type::regular) {
    return messages::failure{file_.string() +
                             ": cannot be read: " + (error ? error.message() : "it is not a file")};
  }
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

std::string ban_list::read_under_lock() {
  read_version_ = current_version();
  const auto text = read_text();
  if (!text) return text.error();
  auto bans = banned_from_text(*text);
  if (!bans) return file_.string() + ": " + bans.error();
  in_file_ = *std::move(bans);
  return {};
}

std::string ban_list::append(const std::string& line) const {
  const descriptor file(::open(file_.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666));
  if (!file.open() || !append_lines(file.number(), line)) return why(file_, "cannot be written");
  flush_directory(file_.parent_path());
  return {};
}

banned_peers ban_list::all_under_lock() const {
  auto both = in_file_;
  both.insert(unwritten_.begin(), unwritten_.end());
  return both;
}

void ban_list::announce() const {
  if (watcher_.changed) watcher_.changed(all_under_lock());
}

}  // namespace starling::actors
