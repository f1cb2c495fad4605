#include "actors/audit/retention/retention_record.hpp"

#include <charconv>
#include <chrono>

#include <nlohmann/json.hpp>

#include "messages/text/utc_time.hpp"

namespace starling::actors {

namespace {

constexpr std::uint64_t year_10000_seconds = 253'402'300'800;

}  // namespace

std::string_view without_part_suffix(std::string_view name) {
  constexpr std::string_view mark = ".part-";
  const auto stem = name.substr(0, name.find_last_not_of("0123456789") + 1);
  const bool part = stem.size() < name.size() && stem.ends_with(mark);
  return part ? stem.substr(0, stem.size() - mark.size()) : name;
}

bool retention_policy::covers(std::string_view name) const {
  name = without_part_suffix(name);
  if (files.contains(std::string(name))) return true;
  if (!evidence || !name.starts_with(*evidence)) return false;
  name.remove_prefix(evidence->size());
  return name.starts_with("node-") && name.ends_with(".evidence") &&
         name.find('/') == std::string_view::npos;
}

log_record retention_record(const retention_policy& policy) {
  nlohmann::ordered_json out = {{"days", policy.days}};
  out["files"] = policy.files;
  if (policy.evidence) out["evidence"] = *policy.evidence;
  return {"retention", out.dump()};
}

std::optional<log_line_head> parse_line_head(std::string_view line) {
  constexpr std::string_view type_member = R"(,"type":")";
  constexpr std::string_view time_member = R"(","time_us":)";
  line = line.substr(0, 128);
  const auto type_at = line.find(type_member);
  if (type_at == std::string_view::npos) return std::nullopt;
  line.remove_prefix(type_at + type_member.size());
  const auto time_at = line.find(time_member);
  if (time_at == std::string_view::npos) return std::nullopt;
  const auto digits = line.substr(time_at + time_member.size());
  std::uint64_t time_us = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), time_us);
  if (read.ec != std::errc() || time_us / 1'000'000 >= year_10000_seconds) return std::nullopt;
  const std::chrono::microseconds since_1970(static_cast<std::int64_t>(time_us));
  return log_line_head{line.substr(0, time_at), messages::wall_time(since_1970)};
}

std::optional<logged_retention> parse_retention_line(std::string_view line) {
  const auto head = parse_line_head(line);
  if (!head || head->type != "retention" || line.size() > retention_record_bytes_max) {
    return std::nullopt;
  }
  try {
    const auto record = nlohmann::json::parse(line);
    if (!record.at("index").is_number_unsigned() || !record.at("days").is_number_unsigned()) {
      return std::nullopt;
    }
    logged_retention out{record.at("index").get<std::uint64_t>(), head->time};
    record.at("days").get_to(out.policy.days);
    record.at("files").get_to(out.policy.files);
    if (record.contains("evidence")) out.policy.evidence = record["evidence"].get<std::string>();
    if (out.policy.days == 0 || out.policy.days > retention_days_max) return std::nullopt;
    return out;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

std::string utc_text(std::uint64_t seconds) {
  if (seconds >= year_10000_seconds) return std::to_string(seconds);
  return messages::format_utc_time(std::chrono::sys_seconds(std::chrono::seconds(seconds)));
}

std::string utc_text(messages::wall_time time) {
  return utc_text(static_cast<std::uint64_t>(time.time_since_epoch().count() / 1'000'000));
}

}  // namespace starling::actors
