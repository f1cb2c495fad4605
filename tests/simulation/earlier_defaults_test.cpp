#include <algorithm>
#include <string>

#include <doctest/doctest.h>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// Hosts with today's defaults, but for host b, which has those of release 0.5.0. Each rule has a
/// run id of its own.
actors::scenario upgraded_but_for_b(const std::string& settings,
                                    const std::vector<std::size_t>& hosts) {
  auto drawn = written_scenario(settings + "; rounds.max=6", hosts);
  auto& o = drawn.options;
  o.hosts.agree_on_model = true;
  o.hosts.continue_with = host_rule::majority;
  o.hosts.return_within = 2min;
  drawn.tamper = [](actors::plan& run) {
    auto terms = std::make_shared<actors::agreement_terms>(*run.agreement);
    terms->quorum_settings = "swarm.nodes: some\n";
    auto& options = run.options;
    if (run.home->here() == 1) {
      options.defaults.set = default_set::stored;
      options.hosts.agree_on_model = false;
      options.hosts.continue_with = host_rule::quorum;
      terms->settings = terms->quorum_settings;
    } else {
      options.defaults.applied = {{"hosts.agree_on_model", "false", "true"},
                                  {"hosts.continue_with", "quorum", "majority"}};
    }
    run.agreement = std::move(terms);
  };
  return drawn;
}

void check_one_result(const actors::scenario& drawn, std::size_t hosts) {
  auto results = actors::run_scenario(drawn).results;
  std::erase_if(results, [](const run_result& one) { return !one.succeeded(); });
  REQUIRE(results.size() == hosts);
  for (const auto& one : results) {
    CHECK(one.run_id == results.front().run_id);
    const auto signatures = one.agreed ? one.agreed->signatures.size() : 0;
    CHECK(signatures == hosts);
    CHECK_FALSE(one.swarm_model);
    for (const auto& warning : one.warnings) CHECK_FALSE(warning.contains("agree_on_model"));
  }
}

}  // namespace

TEST_CASE("earlier defaults: all hosts sign one record, and none warns of the final model") {
  for (const std::string topology : {"gossip", "mesh", "star"}) {
    CAPTURE(topology);
    check_one_result(upgraded_but_for_b("swarm.nodes=3; topology.kind=" + topology, {1, 1, 1}), 3);
  }
}

TEST_CASE("earlier defaults: a host that only meets its gateway takes them too") {
  auto drawn = upgraded_but_for_b("swarm.nodes=3; topology.kind=star", {1, 1, 1});
  drawn.options.hosts.through_root = true;
  check_one_result(drawn, 3);
}

TEST_CASE("earlier defaults: two of four hosts go on with most nodes, as the quorum rule says") {
  auto drawn = upgraded_but_for_b("swarm.nodes=6; topology.kind=mesh", {2, 2, 1, 1});
  drawn.options.faults.work = 1s;
  drawn.host_faults = {{actors::host_fault::kind::kill, 2, 2500ms},
                       {actors::host_fault::kind::kill, 3, 2500ms}};
  check_one_result(drawn, 2);
}
