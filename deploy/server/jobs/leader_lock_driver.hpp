#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "actors/system/descriptor_driver.hpp"

namespace starling::deploy {

/// Where the leader accepts the requests that standby servers forward.
struct leader_address {
  std::string address;  ///< HOST:PORT, on loopback.
  std::string token;
};

/// Elects one leader among the servers that share a state directory. The kernel releases the lock
/// when its process ends. `leader` may be called from any thread.
class leader_lock {
 public:
  /// Starts as a standby. Throws: std::system_error if the lock files cannot be opened.
  explicit leader_lock(const std::filesystem::path& directory);

  /// Becomes the leader, unless there is one. Throws: std::system_error.
  [[nodiscard]] bool try_acquire();
  /// Becomes a standby again.
  void release();

  /// For the leader: whether another server uses the directory.
  [[nodiscard]] bool has_standby() const;
  /// For the leader. Throws: std::system_error.
  void publish(const leader_address& own);
  /// What the last leader has published, if anything.
  [[nodiscard]] std::optional<leader_address> leader() const;

 private:
  std::filesystem::path path_;
  actors::descriptor leader_file_;   ///< The leader locks it, and writes "ADDRESS TOKEN\n" into it.
  actors::descriptor standby_file_;  ///< Each standby holds a shared lock on it.
};

/// A directory that no other server uses while `lock` is open.
struct locked_directory {
  std::filesystem::path path;
  actors::descriptor lock{};
};

/// Locks the first of PATH, PATH-2, PATH-3 and so on that is free. Throws: std::system_error.
locked_directory lock_free_directory(const std::filesystem::path& path);

}  // namespace starling::deploy
