#include <vector>

#include <doctest/doctest.h>

#include "actors/network/agreement/record_choice.hpp"
#include "tests/actors/small_swarm.hpp"

using namespace starling;

TEST_CASE("record choice: a record needs more weight than may lie") {
  const agreed_record forged{"", "aa", 1};
  const agreed_record honest{"", "bb", 9};
  const agreed_record other{"", "cc", 8};
  std::vector<actors::host_statement> all{{0, 1, &forged}, {1, 1, &honest}, {2, 1, &other}};
  CHECK_FALSE(actors::backed_record(all, 1, false));
  CHECK(actors::middle_record(all).rounds == 8);
  all.push_back({3, 1, &honest});
  CHECK(actors::backed_record(all, 1, false).value().model_hash == "bb");
}

TEST_CASE("record choice: another model may be twice as far as own training has led") {
  const auto point = [](float x) { return messages::tensor(std::span<const float>(&x, 1)); };
  CHECK(actors::is_within_reach(point(13), point(11), point(10), 1));
  CHECK_FALSE(actors::is_within_reach(point(13.5F), point(11), point(10), 1));
  CHECK(actors::is_within_reach(point(19), point(11), point(10), 0.25));
  CHECK_FALSE(actors::is_within_reach(point(19.5F), point(11), point(10), 0.25));
  CHECK(actors::is_within_reach(point(33), point(11), {}, 1));
  CHECK_FALSE(actors::is_within_reach(point(10), {}, point(10), 1));
}

TEST_CASE("record choice: the sites below an aggregator of an older release are uncounted") {
  const auto run = small_swarm::plan_of(topology::hierarchical{2, 2}, 4, 1);
  std::vector<host_options> hosts{{"a", "", 2}, {"b", "", 1}, {"c", "", 1}};
  hosts[1].role = hosts[2].role = host_role::aggregator;  // b for a, and c for b and c
  run->home = std::make_shared<actors::residence>(hosts, 0, 4, run->graph->aggregators());
  std::vector<site_record> sites(3, {.state = "finished"});
  CHECK(actors::uncounted_sites(*run, sites) == std::vector{false, false, false});
  sites[1].state = "older release";
  CHECK(actors::uncounted_sites(*run, sites) == std::vector{true, false, false});
}
