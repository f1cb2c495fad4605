#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/audit/log/tree_heads.hpp"
#include "actors/system/descriptor_driver.hpp"

namespace starling::actors {

/// A log that an earlier process has left, and that agrees with its signed head.
struct earlier_log {
  tree_heads heads{};
  std::uint64_t bytes = 0;  ///< Without a torn last record.
  bool succeeded = false;   ///< It ends with the result of a successful run.
};

/// Passes each leaf of the log in `directory` to `on_leaf`. Errors: why it cannot be continued.
messages::result<earlier_log, std::string> read_earlier_log(
    const std::filesystem::path& directory,
    const std::function<void(const messages::merkle_hash&)>& on_leaf);

/// The log and the tree heads of a run directory. Errors: a sentence with the path; else empty.
class log_file {
 public:
  explicit log_file(std::filesystem::path directory) : directory_(std::move(directory)) {}

  /// Locks the log, marks the directory as unfinished, and cuts the log to `kept_bytes`.
  /// `backup_id`: unless empty, the earlier files are first copied to names that contain it.
  std::string open(std::uint64_t kept_bytes, const std::string& backup_id);
  std::string append(std::string_view lines);
  /// Puts the log on disk, and then the heads. May run while another thread appends.
  [[nodiscard]] std::string sync(std::string_view heads) const;
  void close();

 private:
  [[nodiscard]] std::string mark_unfinished() const;

  std::filesystem::path directory_;
  descriptor log_;
  std::uint64_t size_ = 0;  ///< Of the whole lines.
  bool torn_ = false;
};

}  // namespace starling::actors
