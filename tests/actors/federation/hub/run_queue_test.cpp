#include <doctest/doctest.h>

#include "actors/federation/hub/run_queue.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

namespace {

void say(fed::run_record& run, const std::string& site, fed::site_state state,
         const std::string& cause = {}) {
  fed::run_status status;
  status.state = state;
  status.reason = status.cause = cause;
  status.approval = actors::signed_json("approval 1", {{"plan", run.plan.id}}, *member_key(site));
  if (state == fed::site_state::finished) status.result = signed_model(run.plan, site);
  run.take(site, status);
}

fed::run_record& add_ready_run(fed::run_queue& queue, const std::string& researcher) {
  auto& run = queue.runs.emplace_back();
  run.plan = plan_of_three(std::to_string(queue.runs.size()));
  run.plan.researcher = researcher;
  for (const auto& site : run.plan.sites) {
    queue.connect(site, 1);
    say(run, site, fed::site_state::ready);
  }
  return run;
}

}  // namespace

TEST_CASE("federation: researchers take turns") {
  fed::run_queue queue;
  for (const auto* researcher : {"student", "student", "student", "lab", "lab"})
    add_ready_run(queue, researcher);
  std::string order;
  for (int turn = 0; turn < 5; ++turn) {
    queue.step(0);
    const auto running = std::ranges::find(queue.runs, fed::run_state::running,
                                           [](const auto& run) { return run.order.state; });
    order += running->plan.researcher[0];
    queue.runs.erase(running);
  }
  CHECK(order == "slsls");
}

TEST_CASE("federation: a run that waits for a site of a rejected release says so") {
  fed::run_queue queue;
  auto& run = add_ready_run(queue, "lab");
  for (const auto& [site, peer] : run.plan.peers)
    queue.offers[peer].protocol = fed::protocol_version - (site == "b" ? 1 : 0);
  queue.disconnect("b");
  queue.disconnect("c");
  queue.step(0);
  CHECK(run.order.state == fed::run_state::waiting);
  CHECK(run.reason == "c: offline; b: runs a release before 0.5.0; upgrade it to 0.5.0 or later");
}

TEST_CASE("federation: a failure is put down to the site where it arose, whoever reports first") {
  fed::run_queue queue;
  auto& run = add_ready_run(queue, "lab");
  queue.step(0);
  say(run, "a", fed::site_state::failed, "stopped_elsewhere");
  say(run, "b", fed::site_state::failed, "hosts_missing");
  say(run, "c", fed::site_state::running);
  queue.step(1);
  REQUIRE(run.order.state == fed::run_state::running);
  std::string expected = "c: has not reached its first round";
  SUBCASE("it says why") {
    say(run, "c", fed::site_state::failed, "small_cell");
    expected = "c: small_cell";
  }
  SUBCASE("it is only slow") {}
  queue.step(1 + fed::run_queue::patience);
  CHECK(run.order.state == fed::run_state::failed);
  CHECK(run.reason == expected);
}

TEST_CASE("federation: a check waits for each steward, but not for a site that cannot answer") {
  fed::run_queue queue;
  auto& run = add_ready_run(queue, "lab");
  run.plan.kind = fed::run_kind::check;
  run.plan.minimum = 1;
  say(run, "b", fed::site_state::pending, "awaits approval");
  queue.disconnect("c");
  queue.step(0);
  CHECK(run.order.state == fed::run_state::waiting);
  CHECK(run.reason == "b: awaits approval; c: offline");
  say(run, "b", fed::site_state::ready);
  queue.step(0);
  CHECK(run.order.state == fed::run_state::running);
  CHECK(run.order.sites == fed::names{"a", "b"});
}
