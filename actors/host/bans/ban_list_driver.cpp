#include "actors/host/bans/ban_list_driver.hpp"

#include <fstream>
#include <sstream>
#include <system_error>

namespace starling::actors {

namespace fs = std::filesystem;

std::string ban_list::read() {
  const std::scoped_lock lock(turn_);
  return read_anew();
}

std::string ban_list::read_anew() {
  looked_ = std::chrono::steady_clock::now();
  std::error_code error;
  if (file_.empty() || !fs::exists(file_, error)) {
    if (!file_.empty()) all_.clear();
    return {};
  }
  changed_ = fs::last_write_time(file_, error);
  std::ifstream in(file_, std::ios::binary);
  std::ostringstream text;
  const bool empty = in.peek() == std::ifstream::traits_type::eof();
  if (!in.is_open() || in.bad() || (!empty && !(text << in.rdbuf()))) {
    return file_.string() + ": cannot be read";
  }
  auto read = banned_from_text(text.str());
  if (!read) return file_.string() + ": " + read.error();
  all_ = *std::move(read);
  return {};
}

bool ban_list::holds(const messages::peer_id& peer) {
  const std::scoped_lock lock(turn_);
  if (!file_.empty() && std::chrono::steady_clock::now() - looked_ >= std::chrono::seconds(1)) {
    looked_ = std::chrono::steady_clock::now();
    std::error_code error;
    if (const auto now = fs::last_write_time(file_, error); error || now != changed_) read_anew();
  }
  return all_.contains(peer) || unwritten_.contains(peer);
}

std::string ban_list::reason(const messages::peer_id& peer) {
  const std::scoped_lock lock(turn_);
  for (const auto* list : {&all_, &unwritten_}) {
    if (const auto found = list->find(peer); found != list->end()) return found->second;
  }
  return {};
}

std::string ban_list::add(const messages::peer_id& peer, const std::string& why) {
  const std::scoped_lock lock(turn_);
  (writable_ ? all_ : unwritten_)[peer] = why;
  if (!writable_) return {};
  std::ofstream out(file_, std::ios::app | std::ios::binary);
  if (out << to_text({{peer, why}}) << std::flush) return {};
  unwritten_[peer] = why;
  return file_.string() + ": cannot be written";
}

}  // namespace starling::actors
