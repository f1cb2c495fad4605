#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "actors/jobs/store/database_driver.hpp"

namespace starling::actors {

enum class content_lifetime : std::uint8_t {
  with_jobs,  ///< It is deleted with the last job that uses it.
  cached,     ///< It stays after that, until it has to make room.
};

/// Bytes by their SHA-256 hash. Content that no job uses is evicted, least recently used first.
///
/// Members that write must run inside a transaction. `now` is in milliseconds since 1970.
class content_table {
 public:
  content_table(database& sql, std::uint64_t bytes_max)
      : sql_(sql), bytes_max_(static_cast<std::int64_t>(bytes_max)) {}

  /// Throws: job_error (store_full) if it does not fit beside the content that jobs use.
  void put(const std::string& hash, std::string_view bytes, content_lifetime lifetime,
           std::int64_t now);
  /// Protects content from eviction until `release(job)`, or until the job is deleted.
  void use(const std::string& hash, std::int64_t job);
  void release(std::int64_t job);
  /// Moves cached content to the end of the eviction order.
  void touch(const std::string& hash, std::int64_t now);
  /// Evicts at least this many bytes, or all that no job uses. Returns whether it evicted any.
  bool evict(std::int64_t bytes);

  [[nodiscard]] bool contains(const std::string& hash) const;
  /// Throws: job_error (not_found), as does `read`.
  [[nodiscard]] std::uint64_t size(const std::string& hash) const;
  /// Reads at most `size` bytes from `first` on, without loading the others.
  [[nodiscard]] std::string read(
      const std::string& hash, std::uint64_t first = 0,
      std::uint64_t size = std::numeric_limits<std::uint64_t>::max()) const;
  /// Whether this many more bytes fit beside the content that jobs use.
  [[nodiscard]] bool has_room_for(std::size_t bytes) const;
  [[nodiscard]] std::int64_t evictable_bytes() const;

 private:
  [[nodiscard]] std::int64_t excess_with(std::size_t bytes) const;

  database& sql_;
  std::int64_t bytes_max_;
};

/// The error for a hash or a pointer's name that is not stored.
job_error nothing_stored_under(const std::string& name);

}  // namespace starling::actors
