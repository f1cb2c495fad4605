#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/audit/log/log_records.hpp"

namespace starling::actors {

inline constexpr std::uint64_t retention_days_max = 36'500;
inline constexpr std::size_t retention_record_bytes_max = std::size_t{16} << 20U;

/// "run.json" for "run.json.part-123", which a killed process leaves; other names stay as they are.
std::string_view without_part_suffix(std::string_view name);

struct retention_policy {
  std::uint64_t days = 0;
  /// From the run directory, as a manifest names them. The audit log expires too.
  std::set<std::string> files{};
  /// The directory whose `node-*.evidence` files expire: ends with '/', or is "" for the run's own.
  std::optional<std::string> evidence{};

  [[nodiscard]] bool covers(std::string_view name) const;
  bool operator==(const retention_policy&) const = default;
};

/// It has no content of the run, so that it can outlive the log.
log_record retention_record(const retention_policy& policy);

struct logged_retention {
  std::uint64_t index = 0;
  messages::wall_time time{};
  retention_policy policy{};

  [[nodiscard]] messages::wall_time due() const {
    return time + std::chrono::days(static_cast<std::int64_t>(policy.days));
  }
};
/// None unless the line is a valid record of the type `retention`.
std::optional<logged_retention> parse_retention_line(std::string_view line);

struct log_line_head {
  std::string_view type;
  messages::wall_time time;
};
/// Reads only the first members of a line. None unless they are as `log_line` writes them.
std::optional<log_line_head> parse_line_head(std::string_view line);

/// "2026-03-01 12:00:00 UTC"; after the year 9999, the number of seconds.
std::string utc_text(std::uint64_t seconds);
std::string utc_text(messages::wall_time time);

}  // namespace starling::actors
