#include "deploy/report/audit_lines.hpp"

#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>

#include "actors/audit/log/log_records.hpp"

namespace starling::deploy {

namespace {

using nlohmann::json;
using ordered = nlohmann::ordered_json;
using audit_kind = audit_record::kind;

constexpr std::size_t line_bytes_max = 4096;

template <std::size_t N>
std::optional<std::size_t> index_of(const std::array<std::string_view, N>& names,
                                    const std::string& name) {
  for (std::size_t i = 0; i < N; ++i) {
    if (names[i] == name) return i;
  }
  return std::nullopt;
}

/// Throws json::exception where a member is missing or of another type.
std::optional<audit_record> to_record(const json& line) {
  constexpr std::array<std::string_view, 6> kinds = {
      to_string(audit_kind::rule_in_force), to_string(audit_kind::refused),
      to_string(audit_kind::round_failed),  to_string(audit_kind::guarantee_lost),
      to_string(audit_kind::two_commits),   to_string(audit_kind::unused)};
  const auto real = [&](const char* key) {
    return line.at(key).is_null() ? std::numeric_limits<double>::quiet_NaN()
                                  : line.at(key).get<double>();
  };
  const auto what = index_of(kinds, line.at("what").get<std::string>());
  if (!what) return std::nullopt;
  audit_record r;
  r.what = static_cast<audit_kind>(*what);
  r.round = line.at("round").get<std::uint64_t>();
  r.rule = line.at("rule").get<std::string>();
  if (r.what != audit_kind::rule_in_force) r.by.value = line.at("by").get<std::uint32_t>();
  if (r.what != audit_kind::refused && r.what != audit_kind::unused) {
    r.detail = line.at("detail").get<std::string>();
    return r;
  }
  const auto why = index_of(messages::refusal_names, line.at("why").get<std::string>());
  if (!why) return std::nullopt;
  r.peer.value = line.at("peer").get<std::uint32_t>();
  r.why = static_cast<messages::refusal>(*why);
  r.what = is_unused(r.why) ? audit_kind::unused
                            : audit_kind::refused;  // older files know no difference
  r.measured = real("measured");
  r.limit = real("limit");
  return r;
}

std::optional<std::string> take(std::string_view line, run_result& result) {
  if (line.size() > line_bytes_max) return "longer than 4 KiB";
  try {
    const json parsed = json::parse(line);
    if (parsed.is_object() && parsed.contains("left_out")) {
      result.audit_left_out = parsed.at("left_out").get<std::uint64_t>();
      return std::nullopt;
    }
    if (result.audit.size() == audit_records_max) return "more records than a run keeps";
    auto record = to_record(parsed);
    if (!record) return "an unknown kind of record or reason";
    result.audit.push_back(*std::move(record));
    return std::nullopt;
  } catch (const json::exception&) {
    return "not an audit record";
  }
}

}  // namespace

std::string audit_lines(const run_result& result) {
  std::string out;
  for (const audit_record& r : result.audit) out += actors::decision_record(r).content + '\n';
  if (result.audit_left_out > 0) {
    out += ordered{{"left_out", result.audit_left_out}}.dump() + '\n';
  }
  return out;
}

messages::result<bool, std::string> read_audit_lines(std::string_view text, run_result& result) {
  result.audit.clear();
  result.audit_left_out = 0;
  std::size_t number = 0;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    ++number;
    if (auto why = take(text.substr(0, end), result)) {
      return messages::failure{"line " + std::to_string(number) + ": " + *why};
    }
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return true;
}

}  // namespace starling::deploy
