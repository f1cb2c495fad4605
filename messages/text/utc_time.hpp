#pragma once

#include <chrono>
#include <string>

namespace starling::messages {

// Times before 1970 or after 9999, which peers and files may claim, are shown as those limits.

/// "2026-03-01T14:05:09", to which the caller adds a fraction or "Z".
std::string format_iso_time(std::chrono::sys_seconds time);
/// "2026-03-01 14:05:09 UTC".
std::string format_utc_time(std::chrono::sys_seconds time);
/// "2026-03-01".
std::string format_utc_date(std::chrono::sys_seconds time);

}  // namespace starling::messages
