#include "deploy/library/calls/network_settings.hpp"

#include <doctest/doctest.h>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/swarm_file.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

/// The key that is rejected, or the warnings.
std::string network_verdict(const std::string& text, bool on_hosts = true) {
  auto file = read_swarm_text(text, "", ".");
  REQUIRE(file);
  apply_defaults(file->options, {.has_rounds = false});  // as a network does
  try {
    const auto warnings = check_network_settings(file->options, on_hosts);
    return warnings.empty() ? "" : warnings.front();
  } catch (const invalid_swarm& error) {
    return "rejects " + error.key();
  }
}

TEST_CASE("a network rejects the protections that it would not apply") {
  CHECK(network_verdict("aggregation: {rule: median}") == "rejects aggregation.rule");
  CHECK(network_verdict("adversaries: {count: 1}") == "rejects adversaries.count");
  CHECK(network_verdict("checkpoint: {every: 2}") == "rejects checkpoint.every");
  CHECK(network_verdict("links: {emulate: {loss: 0.1}}") == "rejects links.emulate.loss");
  CHECK(network_verdict("hosts: {keep_majority: true}") == "rejects hosts.keep_majority");
  CHECK(network_verdict("hosts: {backup_roots: [b]}") == "rejects hosts.backup_roots");
}

TEST_CASE("a network rejects hosts that cannot take their role") {
  swarm_options options;
  options.hosts.list = {{"a", ""}, {"b", ""}, {"c", ""}};
  auto& last = options.hosts.list.back();
  last.gateway = "a";
  CHECK(check_network_settings(options, true).empty());
  SUBCASE("behind another gateway") {
    last.gateway = "b";
  }
  SUBCASE("an observer") {
    last.role = host_role::observer;
  }
  SUBCASE("a coordinator that is not first") {
    last.role = host_role::coordinator;
  }
  CHECK_THROWS_AS(check_network_settings(options, true), invalid_swarm);
}

TEST_CASE("a network warns of the settings that have no effect") {
  const std::string timing = "rounds: {quorum: 0.5}\nhosts: {start_within: 1s}";
  CHECK(network_verdict("swarm: {nodes: 3, name: x}\n" + timing).empty());
  CHECK(network_verdict(timing, false).ends_with(": rounds.quorum, hosts.start_within"));
  CHECK(network_verdict("topology: {kind: ring}\nhosts: {compression: auto}")
            .ends_with(": topology.kind, hosts.compression"));
}

}  // namespace
