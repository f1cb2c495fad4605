#include "deploy/report/page/audit_table.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/page/markup.hpp"

namespace starling::deploy {

namespace {

using audit_kind = audit_record::kind;

constexpr std::size_t audit_rows_max = 40;
constexpr std::size_t sentences_max = 12;

struct audit_row {
  const audit_record* last = nullptr;
  std::uint64_t count = 0;
};

std::string measured(const audit_record& r, bool tells_close_numbers_apart) {
  if (r.measured == 0 && r.limit == 0) return "<td></td><td></td>";
  auto found = describe(measure::real, r.measured);
  auto limit = describe(measure::real, r.limit);
  if (tells_close_numbers_apart && found == limit && r.measured != r.limit &&
      std::isfinite(r.measured - r.limit)) {
    found = optimizers::shortest_text(r.measured);
    limit = optimizers::shortest_text(r.limit);
  }
  return "<td>" + escaped(found) + "</td><td>" + escaped(limit) + "</td>";
}

/// Those that are only stale come last: asynchronous rounds have one for nearly every peer.
std::vector<audit_row> most_frequent(const run_result& result) {
  std::map<std::tuple<std::uint32_t, messages::refusal, std::string>, audit_row> by_reason;
  for (const audit_record& r : result.audit) {
    if (r.what != audit_kind::refused) continue;
    audit_row& one = by_reason[{r.peer.value, r.why, r.rule}];
    one.last = &r;
    ++one.count;
  }
  std::vector<audit_row> rows;
  for (const auto& [key, one] : by_reason) rows.push_back(one);
  const auto rank = [](const audit_row& r) {
    return std::pair(r.last->why != messages::refusal::stale, r.count);
  };
  std::stable_sort(rows.begin(), rows.end(),
                   [&](const audit_row& a, const audit_row& b) { return rank(a) > rank(b); });
  return rows;
}

std::string sentence(const audit_record& r) {
  const std::string detail = escaped(printable(r.detail));
  switch (r.what) {
    case audit_kind::rule_in_force:
      return "<b>" + escaped(printable(r.rule)) + "</b> aggregates, " + detail;
    case audit_kind::guarantee_lost:
      return "<b>the guarantee is gone</b>: " + detail;
    case audit_kind::two_commits:
      return "<b>two models were committed</b>: member " + std::to_string(r.by.value) + " " +
             detail;
    default:
      return "failed for member " + std::to_string(r.by.value) + ": " + detail;
  }
}

std::string sentences(const run_result& result) {
  std::string out;
  std::size_t count = 0;
  std::size_t more = 0;
  for (const audit_record& r : result.audit) {
    if (r.what == audit_kind::refused || r.what == audit_kind::unused) continue;
    if (++count > sentences_max) {
      ++more;
      continue;
    }
    out += "<li>Round " + std::to_string(r.round) + ": " + sentence(r) + ".</li>";
  }
  if (more > 0) out += "<li>and " + grouped(more) + " more</li>";
  return out.empty() ? out : "<ul class=\"facts\">" + out + "</ul>";
}

/// What came and was no use, through nobody's fault.
std::string not_needed(const run_result& result) {
  std::uint64_t too_late = 0;
  std::uint64_t twice = 0;
  for (const round_report& r : result.per_round) {
    too_late += late(r.refused);
    twice += repeated(r.refused);
  }
  if (too_late + twice == 0) return "";
  return " Unused, but not rejected: " + grouped(too_late) +
         " that came after their round had closed, " + grouped(twice) + " that came twice.";
}

}  // namespace

std::string audit_figure(const run_result& result, bool tells_close_numbers_apart) {
  if (result.audit.empty()) return "";
  const std::vector<audit_row> rows = most_frequent(result);
  const std::string caption =
      result.verdicts_by_peer.empty()
          ? "Rules and rejections</h2><p>The rules in use, and the rejections by peer, reason and "
            "rule, each with its last measurement."
          : "Rules and their decisions</h2><p>The rules in use, and their decisions by peer and "
            "reason, each with its last measurement. Several steps may decide on one update.";
  std::string out =
      "<figure class=\"wide\"><figcaption><h2>" + caption + "</p></figcaption>" + sentences(result);
  if (rows.empty()) {
    return out + "<p class=\"remark\">No update was rejected." + not_needed(result) +
           "</p></figure>";
  }
  out +=
      "<div class=\"scroll\"><table "
      "class=\"audit\"><thead><tr><th>Peer</th><th>Reason</th><th>Rule</th><th>Times</th>"
      "<th>Last round</th><th>By</th><th>Measured</th><th>Limit</th></tr></thead><tbody>";
  for (std::size_t i = 0; i < std::min(rows.size(), audit_rows_max); ++i) {
    const audit_record& r = *rows[i].last;
    out += "<tr><td>" + escaped(node_label(result, r.peer.value)) + "</td><td>" +
           std::string(messages::to_string(r.why)) + "</td><td>" + escaped(printable(r.rule)) +
           "</td><td>" + grouped(rows[i].count) + "</td><td>" + std::to_string(r.round) +
           "</td><td>" + escaped(node_name(result, r.by.value)) + "</td>" +
           measured(r, tells_close_numbers_apart) + "</tr>";
  }
  out += "</tbody></table></div>";
  if (const auto others = not_needed(result); !others.empty()) {
    out += "<p class=\"remark\">" + others + "</p>";
  }
  if (rows.size() > audit_rows_max) {
    out += "<p class=\"remark\">" + grouped(rows.size() - audit_rows_max) +
           " rarer rows are in <code>audit.jsonl</code>.</p>";
  }
  if (result.audit_left_out > 0) {
    out += "<p class=\"remark\">" + grouped(result.audit_left_out) +
           " more records were counted, but not kept.</p>";
  }
  return out + "</figure>";
}

}  // namespace starling::deploy
