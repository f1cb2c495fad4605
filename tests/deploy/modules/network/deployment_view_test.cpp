#include "deploy/modules/network/deployment_view.hpp"

#include <doctest/doctest.h>

#include "actors/network/host/settings/host_counters.hpp"

using namespace starling;
using deploy::deployment_view;

namespace {

/// ant, bee, cat with two nodes each, and a seat; as bee sees them, connected with both.
actors::plan plan_on_bee() {
  actors::plan run;
  run.options.nodes = 7;
  auto& hosts = run.options.hosts.list;
  hosts = {{"ant", "", 2}, {"bee", "", 2}, {"cat", "", 2}, {"guest", "", 1, "invited by ant"}};
  run.home = std::make_shared<const actors::residence>(hosts, 1, 7, 0);
  run.between_hosts = std::make_shared<actors::host_counters>();
  for (const auto& host : hosts) {
    auto& one = run.between_hosts->each.emplace_back(host.name);
    one.direct = host.name != "bee";
    one.seat = host.is_seat();
    one.connected = one.direct && !one.seat ? 1 : 0;
  }
  return run;
}

}  // namespace

TEST_CASE("a host's rounds count the nodes of connected hosts, and the bytes that went to them") {
  const auto run = plan_on_bee();
  deployment_view view(run, {});
  std::vector<round_report> seen;
  const auto listener = view.completing([&](const round_report& r) { seen.push_back(r); });
  run_result result;
  const auto close = [&](std::uint64_t bytes_so_far) {
    auto& round = result.per_round.emplace_back();
    round.round = result.per_round.size();
    round.live_nodes = 2;
    round.bytes = 1000;
    run.between_hosts->bytes_sent = bytes_so_far;
    listener(round);
  };
  close(30);
  run.between_hosts->each[2].connected = 0;
  close(50);
  using enum host_state;
  CHECK(seen[0].hosts == std::vector{connected, self, connected, free_seat});
  CHECK(seen[1].hosts == std::vector{connected, self, disconnected, free_seat});
  CHECK(seen[0].live_nodes == 6);
  CHECK(seen[1].bytes_encoded == 1000);

  result.bytes_sent = 2000;
  result.between_hosts["bytes_sent"] = 55;
  view.complete(result);
  CHECK(result.host == "bee");
  CHECK(result.bytes_sent == 55);
  CHECK(result.bytes_encoded == 2000);
  CHECK(result.per_round[1].bytes == 20);
  CHECK(result.per_round[1].live_nodes == 4);
}

TEST_CASE("a host that bans leave with too few others, or alone, has failed as banned") {
  const auto run = plan_on_bee();
  const deployment_view view(run, {});
  const auto ending = [&](stop_reason why) {
    run_result result;
    result.stopped_by = why;
    view.complete(result);
    return result;
  };
  CHECK(ending(stop_reason::hosts_gone).stopped_by == stop_reason::hosts_gone);
  run.between_hosts->each[0].bans_this_host = 1;
  CHECK(ending(stop_reason::rounds_done).succeeded());
  CHECK(ending(stop_reason::quorum_lost).stopped_by == stop_reason::banned);
  run.between_hosts->each[2].bans_this_host = 1;
  CHECK_FALSE(ending(stop_reason::rounds_done).succeeded());
  CHECK(ending(stop_reason::hosts_gone).detail.starts_with("this host is banned by ant, cat;"));
}

TEST_CASE(
    "in one process nodes are named by tables and agents, and one that lies is an adversary") {
  actors::plan run;
  run.options.nodes = 3;
  run.options.radio.agents.resize(2);
  run.options.radio.agents[1].name = "shed";
  run.options.radio.agents[1].lies = true;
  const std::vector<optimizers::member_examples> tables = {{"a.csv", 9, 1, 2}, {"b.csv", 9, 1, 1}};
  run_result result;
  result.adversaries = {{2}};
  result.bytes_sent = 7;
  deployment_view(run, tables).complete(result);
  CHECK(result.adversaries == std::vector<messages::node_id>{{1}, {2}});
  REQUIRE(result.groups.size() == 4);
  CHECK(result.groups[1].first == 2);
  CHECK(result.groups[3].name == "shed");
  CHECK(result.host.empty());
  CHECK(result.bytes_sent == 7);
}
