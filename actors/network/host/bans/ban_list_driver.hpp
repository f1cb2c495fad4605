#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "actors/network/host/bans/ban_text.hpp"

namespace starling::actors {

/// The bans of a host or peer, in a file that others may edit meanwhile. Any thread may use it.
class ban_list {
 public:
  /// Both are called under a lock, so the last list that `changed` gets is the newest.
  struct callbacks {
    std::function<void(const banned_peers&)> changed;
    std::function<void(const std::string&)> warn;
  };

  /// Without a file, or unless it is `writable`, bans that are added are kept in memory.
  explicit ban_list(std::filesystem::path file = {}, bool writable = true);

  [[nodiscard]] const std::filesystem::path& file() const { return file_; }

  /// Reads the file; a missing one bans nobody. Returns what is wrong with it, or nothing.
  std::string read();
  /// Refreshes the list first, at most once a second.
  [[nodiscard]] bool holds(const messages::peer_id& peer);
  /// Empty if the peer is not banned.
  [[nodiscard]] std::string reason(const messages::peer_id& peer);
  [[nodiscard]] banned_peers all();

  /// Calls `changed` now and after each change; empty callbacks end that.
  void watch(callbacks watcher);
  /// Reads the file again if it has changed. A file that cannot be used changes nothing.
  void refresh();
  /// Returns why the line cannot be appended, or nothing. Such a ban lasts as long as this object.
  /// Of several reasons for one peer, the last counts.
  std::string add(const messages::peer_id& peer, const std::string& reason);
  /// Removes the peer's lines and keeps all others. Returns whether it was banned.
  /// Throws: std::runtime_error if the file cannot be rewritten.
  bool remove(const messages::peer_id& peer);

 private:
  struct version {
    std::filesystem::file_time_type written{};
    std::uintmax_t size = 0;
    bool operator==(const version&) const = default;
  };

  [[nodiscard]] version current_version() const;
  std::string read_under_lock();
  [[nodiscard]] banned_peers all_under_lock() const;
  [[nodiscard]] messages::result<std::string, std::string> read_text() const;
  void refresh_under_lock();
  [[nodiscard]] std::string append(const std::string& line) const;
  void announce() const;

  const std::filesystem::path file_;
  const bool writable_;
  std::mutex mutex_;
  callbacks watcher_;
  version read_version_;
  std::chrono::steady_clock::time_point next_refresh_{};
  banned_peers in_file_;
  banned_peers unwritten_;
};

}  // namespace starling::actors
