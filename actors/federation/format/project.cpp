#include "actors/federation/format/project.hpp"

#include <algorithm>

#include "actors/federation/format/roster.hpp"
#include "messages/text/printable.hpp"
#include "messages/text/utc_time.hpp"

namespace starling::actors::federation {

std::int64_t require_date(const std::string& date) {
  const auto part = [&](std::size_t at) {
    return date.size() == 10 ? static_cast<int>(std::strtol(&date[at], nullptr, 10) % 10'000) : 1;
  };
  const auto day = std::chrono::year(part(0)) / part(5) / part(8);
  require(day.ok() && messages::format_utc_date(std::chrono::sys_days(day)) == date,
          "'" + messages::printable(date.substr(0, 64)) + "' is not a date (accepted: YYYY-MM-DD)");
  return std::chrono::sys_days(day).time_since_epoch() / std::chrono::milliseconds(1);
}

bool has_passed(const std::string& date, std::int64_t now) {
  return !date.empty() &&
         std::chrono::milliseconds(now - require_date(date)) >= std::chrono::days(1);
}

bool project::has(const std::string& researcher) const {
  return added.contains(researcher) &&
         (!removed.contains(researcher) || removed.at(researcher) < added.at(researcher));
}

std::vector<std::string> project::members() const {
  std::vector<std::string> all;
  for (const auto& entry : added) {
    if (has(entry.first)) all.push_back(entry.first);
  }
  return all;
}

void project::set_member(const std::string& researcher, bool is_member, std::int64_t now) {
  if (has(researcher) == is_member) return;
  const auto& undone = is_member ? removed : added;
  (is_member ? added : removed)[researcher] =
      undone.contains(researcher) ? std::max(now, undone.at(researcher) + 1) : now;
}

project project::merged_with(const project& other) const {
  const auto terms = [](const project& one) {
    return std::tie(one.changed, one.purpose, one.until);
  };
  auto merged = terms(other) > terms(*this) ? other : *this;
  for (const auto* one : {this, &other}) {
    for (const auto& [name, time] : one->added)
      merged.added[name] = std::max(merged.added[name], time);
    for (const auto& [name, time] : one->removed)
      merged.removed[name] = std::max(merged.removed[name], time);
  }
  return merged;
}

void project::require_valid() const {
  require(!purpose.empty() && purpose.size() <= 500 && messages::printable(purpose) == purpose,
          "a project's purpose is one line of 1 to 500 bytes");
  if (!until.empty()) require_date(until);
  require(added.size() <= 256 && removed.size() <= 256, "a project has at most 256 members");
  for (const auto& entry : added) require_name(entry.first);
}

}  // namespace starling::actors::federation
