#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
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

/// Where a log and its tree heads are kept. Errors: a sentence with the path; else empty.
class log_storage {
 public:
  using piece_reader = std::function<void(std::string_view)>;
  virtual ~log_storage() = default;

  [[nodiscard]] virtual bool empty() const = 0;
  [[nodiscard]] virtual messages::result<std::string, std::string> read_heads() const = 0;
  [[nodiscard]] virtual std::string read_log(const piece_reader& take) const = 0;
  /// Locks the log, marks the directory as unfinished, and cuts the log to `kept_bytes`.
  /// `backup_id`: unless empty, the earlier files are first copied to names that contain it.
  virtual std::string open(std::uint64_t kept_bytes, const std::string& backup_id) = 0;
  virtual std::string append(std::string_view lines) = 0;
  /// Puts the log on disk, and then the heads. May run while another thread appends.
  [[nodiscard]] virtual std::string sync(std::string_view heads) = 0;
  virtual void close() = 0;
};

/// Passes each leaf of the log to `on_leaf`. Errors: why it cannot be continued.
messages::result<earlier_log, std::string> read_earlier_log(
    const log_storage& storage, const std::function<void(const messages::merkle_hash&)>& on_leaf);

/// In a run directory.
class log_file final : public log_storage {
 public:
  explicit log_file(std::filesystem::path directory) : directory_(std::move(directory)) {}

  [[nodiscard]] bool empty() const override;
  [[nodiscard]] messages::result<std::string, std::string> read_heads() const override;
  [[nodiscard]] std::string read_log(const piece_reader& take) const override;
  std::string open(std::uint64_t kept_bytes, const std::string& backup_id) override;
  std::string append(std::string_view lines) override;
  [[nodiscard]] std::string sync(std::string_view heads) override;
  void close() override;

 private:
  [[nodiscard]] std::string mark_unfinished() const;

  std::filesystem::path directory_;
  descriptor log_;
  std::uint64_t size_ = 0;  ///< Of the whole lines.
  bool torn_ = false;
};

}  // namespace starling::actors
