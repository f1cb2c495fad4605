#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "actors/host/bans/ban_text.hpp"

namespace starling::actors {

/// A peer's bans in a file that others may edit while it runs. Any thread may use it.
class peer_ban_file {
 public:
  /// Both are called under a lock, so the last list that `changed` gets is the newest.
  struct callbacks {
    std::function<void(const banned_peers&)> changed;
    std::function<void(const std::string&)> warn;
  };

  /// A missing file bans nobody, and with an empty path the bans are kept in memory.
  /// Throws: std::runtime_error if it is unreadable or malformed.
  explicit peer_ban_file(std::filesystem::path file);

  /// Calls `changed` now and after each change; empty callbacks end that.
  void watch(callbacks watcher);
  /// Reads the file again if it has changed. A file that cannot be used changes nothing.
  void refresh();
  /// If the line cannot be appended, the ban lasts as long as this object.
  void add(const messages::peer_id& peer, const std::string& reason);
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
  /// Returns what is wrong with the file, or nothing.
  std::string read();
  [[nodiscard]] messages::result<std::string, std::string> read_text() const;
  void refresh_under_lock();
  [[nodiscard]] bool append(const std::string& line) const;
  void announce() const;

  const std::filesystem::path file_;
  std::mutex mutex_;
  callbacks watcher_;
  version read_version_;
  banned_peers in_file_;
  banned_peers unwritten_;
};

}  // namespace starling::actors
