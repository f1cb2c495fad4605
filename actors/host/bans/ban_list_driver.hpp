#pragma once

#include <chrono>
#include <filesystem>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "actors/host/bans/ban_text.hpp"

namespace starling::actors {

/// Who is kept out of a swarm while it runs. Safe to use from any thread.
class ban_list {
 public:
  /// Without a file, only what is added here counts. `writable`: whether that goes into the file.
  explicit ban_list(std::filesystem::path file = {}, bool writable = true)
      : file_(std::move(file)), writable_(writable && !file_.empty()) {}

  [[nodiscard]] const std::filesystem::path& file() const { return file_; }

  /// Reads the file; a missing one bans nobody. Returns what is wrong with it, or nothing.
  std::string read();
  /// Looks at the file again where it has changed, at most once a second; one that cannot be read
  /// changes nothing.
  [[nodiscard]] bool holds(const messages::peer_id& peer);
  /// What the list has beside a peer; empty where it is not banned.
  [[nodiscard]] std::string reason(const messages::peer_id& peer);
  /// Adds a line to a writable file, too. Returns why that cannot be written, or nothing.
  std::string add(const messages::peer_id& peer, const std::string& why);

 private:
  std::string read_anew();

  std::mutex turn_;
  std::filesystem::path file_;
  bool writable_;
  std::filesystem::file_time_type changed_{};
  std::chrono::steady_clock::time_point looked_{};
  banned_peers all_;
  banned_peers unwritten_;  ///< Added here, and not in the file.
};

}  // namespace starling::actors
