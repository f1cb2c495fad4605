#include "deploy/report/figures/node_names.hpp"

#include <doctest/doctest.h>

#include "deploy/report/html_report.hpp"
#include "deploy/report/run_json.hpp"
#include "tests/deploy/report/markup_checker.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;
using testing::occurrences;

TEST_CASE("a node is named by its agent, else its host, else by its number alone") {
  run_result r;
  r.groups = {{"top", 0, 0}, {"ant", 0, 3}, {"b\x1b", 3, 1}, {"shed", 1, 1}};
  r.adversaries = {{1}};
  CHECK(node_label(r, 0) == "node 0 (ant)");
  CHECK(node_label(r, 1) == "adversary 1 (shed)");
  CHECK(node_name(r, 3) == "3 (b?)");
  CHECK(node_name(r, 4) == "4");
  CHECK(nodes_by_group(r) == " Nodes of ant: 0 to 2; of b?: 3; of shed: 1.");
  r.groups = {{"seventeen letterséé", 0, 1}};
  CHECK(node_name(r, 0) == "0 (seventeen letters…)");
}

TEST_CASE("a host's report names the hosts and whose figures it shows, also when drawn again") {
  auto run = testing::sample_host_run();
  const auto page = html_report(run);
  CHECK(occurrences(page, "Host <b>south</b>") == 1);
  CHECK(occurrences(page, "89.00 %</dd><dd class=\"note\">on the data of south") == 1);
  CHECK(occurrences(page, "All hosts</dt><dd>91.25 %") == 1);
  CHECK(occurrences(page, "Worst host</dt><dd>87.50 %</dd><dd class=\"note\">w&lt;st") == 1);
  CHECK(occurrences(page, "Worst honest node") == 0);
  CHECK(occurrences(page, ">node 0 (north)</text>") == 1);
  CHECK(occurrences(page, "w<st") == 0);
  CHECK(occurrences(page, "as if") == 0);

  auto again = from_json(to_json(run.result));
  REQUIRE(again);
  CHECK(again->bytes_encoded == run.result.bytes_encoded);
  again->model = run.result.model;
  run.result = *again;
  CHECK(html_report(run) == page);
}

TEST_CASE("the report does not show a free seat as a member that was not heard") {
  auto run = testing::sample_host_run();
  run.result.counted.mean[0] = {};
  CHECK(occurrences(html_report(run), ">no update</text>") == 1);
  run.configuration = "hosts: {list: [{name: north, peer: invited by south}, {name: south}]}";
  CHECK(occurrences(html_report(run), ">no update</text>") == 0);
  CHECK(occurrences(html_report(run), ">slot without a guest</text>") == 1);
}
