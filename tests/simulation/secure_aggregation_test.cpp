#include <algorithm>
#include <cmath>

#include "tests/simulation/one_number.hpp"
#include "tests/simulation/swarms.hpp"

using namespace simulation;

namespace {

swarm_options secure_swarm(topology::options graph, std::size_t nodes = 12) {
  auto o = ten_nodes(std::move(graph));
  o.nodes = nodes;
  o.rounds.max = 6;
  o.secure_aggregation.enabled = true;
  if (std::holds_alternative<topology::mesh>(o.topology)) {
    o.coordination.mode = coordination_mode::vote;
  }
  return o;
}

const std::vector<topology::options> secure_topologies{topology::star{}, topology::mesh{},
                                                       topology::hierarchical{2, 4}};

float largest_difference(const run_result& a, const run_result& b) {
  REQUIRE(a.model.size() == b.model.size());
  float most = 0;
  for (std::size_t i = 0; i < a.model.size(); ++i) {
    most = std::max(most, std::abs(a.model.values()[i] - b.model.values()[i]));
  }
  return most;
}

}  // namespace

TEST_CASE("secure sums train the model of plain averaging, on threads as on virtual time") {
  for (const auto& graph : secure_topologies) {
    CAPTURE(graph.index());
    auto o = secure_swarm(graph);
    const auto masked = on_virtual_time(o);
    REQUIRE(masked.succeeded());
    CHECK(masked.secure_aggregation.value().missing == 0);
    CHECK(on_virtual_time(o).trace_hash == masked.trace_hash);
    o.rounds.deadline = 1min;
    CHECK(on_threads(o).model_hash == masked.model_hash);
    o.secure_aggregation = {};
    // Each round rounds by at most 2^-23, and the nodes have equally many examples.
    CHECK(largest_difference(on_virtual_time(o), masked) < 1e-5F);
  }
}

TEST_CASE("secure sums go on over lossy links, past a crash and past an absence") {
  for (const auto& graph : secure_topologies) {
    CAPTURE(graph.index());
    auto o = secure_swarm(graph);
    const auto calm = on_virtual_time(o);
    o.emulate.loss = o.emulate.duplicate = o.emulate.reorder = 0.1;
    o.emulate.latency = 5ms;
    o.faults.crashes = {{{2}, {2}}};
    o.faults.absences = {{{7}, {3}, {5}}};
    const auto rough = on_virtual_time(o);
    CAPTURE(summary(rough));
    CHECK(rough.stopped_by == stop_reason::rounds_done);
    CHECK(rough.restarts == 1);
    CHECK(rough.secure_aggregation.value().dropouts > 0);
    CHECK(rough.accuracy > calm.accuracy - 0.05);
    CHECK(on_virtual_time(o).trace_hash == rough.trace_hash);
  }
}

TEST_CASE("random words ruin the mean, and the median of the buckets withstands them") {
  for (const topology::options& graph : {secure_topologies[0], secure_topologies[1]}) {
    auto o = secure_swarm(graph);
    const auto calm = on_virtual_time(o);
    o.adversaries = {.count = 1, .in_bucket = bucket_attack::random_words};
    CHECK(on_virtual_time(o).accuracy < calm.accuracy / 2);
    o.aggregation.rule = rule::median{1};
    const auto robust = on_virtual_time(o);
    CHECK(robust.accuracy > calm.accuracy - 0.05);
    for (const auto& [peer, counts] : robust.refused_by_peer) {
      const auto node = peer.value;
      CHECK_MESSAGE((node == 11 || total(counts) == 0), "node ", node, " is blamed");
    }
  }
}

TEST_CASE("an adversary that dictates its bucket's sum sets the bucket's mean") {
  auto o = secure_swarm(topology::star{}, 4);
  o.rounds.max = 1;
  o.adversaries = {1, attack::sign_flip{2}, false, bucket_attack::whole_sum};
  const auto model_after = [&o] {
    one_numbers swarm(4);
    swarm.drift = 1;
    return swarm_builder(o).build().train(swarm.factory()).virtual_time().run().model.values()[0];
  };
  CHECK(model_after() == -2);
  o.adversaries.in_bucket = bucket_attack::own_update;
  CHECK(model_after() == (1 + 1 + 1 - 2) / 4.0F);
}
