#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/jobs/format/json_text.hpp"

namespace starling::actors::federation {

inline constexpr std::size_t projects_max = 256;

/// YYYY-MM-DD, a day that exists. Returns its start in UTC, in milliseconds since 1970.
std::int64_t require_date(const std::string& date);
/// Whether that day is over in UTC. An empty date never is.
[[nodiscard]] bool has_passed(const std::string& date, std::int64_t now);

/// Researchers who share a purpose and their runs. They belong to it by name, so a new key keeps
/// its owner's projects. Times are milliseconds since 1970.
struct project {
  std::string purpose;
  std::string until;         ///< Its last day; empty: it has none.
  std::int64_t changed = 0;  ///< Of those two.
  std::map<std::string, std::int64_t> added{};
  std::map<std::string, std::int64_t> removed{};

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(project, purpose, until, changed, added, removed)
  bool operator==(const project&) const = default;

  [[nodiscard]] bool has(const std::string& researcher) const;
  [[nodiscard]] std::vector<std::string> members() const;
  /// The change counts even if the clock has gone back.
  void set_member(const std::string& researcher, bool is_member, std::int64_t now);
  /// With the later change of each member, so that a restored authority undoes no removal.
  [[nodiscard]] project merged_with(const project& other) const;
  void require_valid() const;
};

}  // namespace starling::actors::federation
