#include "deploy/report/page/audit_table.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/report/markup_checker.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

run_result refusing(std::uint32_t peers) {
  run_result r;
  r.audit.push_back({audit_record::kind::rule_in_force, 1, {}, {}, {}, "nnm + <krum>", 0, 0, "f"});
  for (std::uint32_t p = 0; p < peers; ++p) {
    for (std::uint32_t i = 0; i <= p % 3; ++i) {
      r.audit.push_back({audit_record::kind::refused,
                         i + 1,
                         {10},
                         {p},
                         messages::refusal::outvoted,
                         "krum",
                         2.5,
                         1.5,
                         ""});
    }
  }
  r.adversaries = {messages::node_id{2}};
  return r;
}

}  // namespace

TEST_CASE("the table names peer, reason, rule, how often, and the last measurement") {
  const auto page = audit_figure(refusing(3));
  CHECK(page.find("<b>nnm + &lt;krum&gt;</b> aggregates") != std::string::npos);
  CHECK(page.find("<td>adversary 2</td><td>outvoted</td><td>krum</td><td>3</td><td>3</td>") !=
        std::string::npos);
  CHECK(page.find("<td>2.500</td><td>1.500</td>") != std::string::npos);
  CHECK(page.find("adversary 2") < page.find("node 1"));  // the most frequent comes first
}

TEST_CASE("the table is bounded and says what it leaves out") {
  const auto page = audit_figure(refusing(100));
  std::size_t rows = 0;
  for (auto at = page.find("<tr>"); at != std::string::npos; at = page.find("<tr>", at + 1)) ++rows;
  CHECK(rows == 41);
  CHECK(page.find("60 rarer rows") != std::string::npos);
}

TEST_CASE("proposals that were only stale come after those that were refused") {
  auto r = refusing(1);
  for (std::uint64_t round = 1; round <= 9; ++round) {
    r.audit.push_back({audit_record::kind::refused,
                       round,
                       {10},
                       {7},
                       messages::refusal::stale,
                       "mean",
                       3,
                       0,
                       ""});
  }
  const auto page = audit_figure(r);
  CHECK(page.find("<td>node 7</td><td>stale</td><td>mean</td><td>9</td><td>9</td><td>10</td>"
                  "<td>3.000</td><td>0</td>") != std::string::npos);
  CHECK(page.find("node 0") < page.find("node 7"));
}

TEST_CASE("proposals that came late or twice are not in the table") {
  auto r = refusing(0);
  r.audit.push_back(
      {audit_record::kind::unused, 1, {10}, {7}, messages::refusal::late, "mean", 1, 0, ""});
  r.per_round.emplace_back().refused = {12, 3};
  const auto page = audit_figure(r);
  CHECK(page.find("No update was rejected. Unused, but not rejected: 12 that came after their "
                  "round had closed, 3 that came twice.") != std::string::npos);
  CHECK(page.find("<td>") == std::string::npos);
}

TEST_CASE("the table says how many records were not kept") {
  auto r = refusing(3);
  CHECK(audit_figure(r).find("not kept") == std::string::npos);
  r.audit_left_out = 1234;
  CHECK(audit_figure(r).find("1,234 more records were counted, but not kept.") !=
        std::string::npos);
}

TEST_CASE("a run without an audit has no table, one without refusals says so") {
  CHECK(audit_figure({}).empty());
  CHECK(audit_figure(refusing(0)).find("No update was rejected.") != std::string::npos);
}
