#pragma once

#include <cstdint>
#include <filesystem>

namespace starling::actors {

/// What a write is for. Each kind leaves room on the disk for the kinds before it.
enum class write_kind : std::uint8_t {
  deletion,   ///< It frees space, or ends a job.
  progress,   ///< It belongs to a job that was accepted.
  admission,  ///< A new job, new content or a pointer.
};

/// Watches the file system of a database, and keeps a reserve on it: a file that is deleted when
/// the disk is full, whoever has filled it, so that accepted jobs can still finish.
class disk_space {
 public:
  static constexpr std::int64_t reserve_bytes_min = 256 << 10;
  static constexpr std::int64_t reserve_bytes_max = 16 << 20;
  static constexpr std::int64_t log_bytes_min = 128 << 10;
  static constexpr std::int64_t log_bytes_max = 16 << 20;

  explicit disk_space(const std::filesystem::path& database_file);

  /// Bytes that a write of this kind may take; negative where it would cut into its margin.
  /// `database_bytes` is the size that the file has once its log is folded in.
  [[nodiscard]] std::int64_t room(write_kind kind, std::int64_t database_bytes) const;
  /// How long the log may grow: less on a small disk, and least while the reserve is in use.
  [[nodiscard]] std::int64_t log_limit() const;
  /// Zero while it is released.
  [[nodiscard]] std::int64_t reserve_held() const { return holds_reserve_ ? reserve_bytes_ : 0; }

  /// Creates the reserve, unless it exists.
  void hold_reserve();
  /// Deletes the reserve. False if there was none.
  bool release_reserve();

 private:
  std::filesystem::path database_file_;
  std::filesystem::path reserve_file_;
  std::int64_t capacity_;
  std::int64_t reserve_bytes_;
  bool holds_reserve_;
};

}  // namespace starling::actors
