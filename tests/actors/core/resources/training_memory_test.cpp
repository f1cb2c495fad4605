#include "actors/core/resources/training_memory.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("each node keeps its optimizer's moments, and each busy thread a gradient") {
  const auto memory_with = [](const strategy::gradient& optimizer) {
    auto sizes = actors::workload_of_clients(1000);
    sizes.optimizer = optimizer;
    return actors::training_memory_of({}, sizes, {.nodes = 10, .busy = 2, .threads = 2});
  };
  CHECK(memory_with(strategy::sgd{}).node_state == 0);
  CHECK(memory_with(strategy::sgd{.momentum = 0.9F}).node_state == 4000);
  CHECK(memory_with(strategy::adamw{}).node_state == 8000);
  CHECK(memory_with(strategy::adamw{.sharded = true}).node_state == 0);
  CHECK(memory_with(strategy::adamw{}).gradients == 2 * 4000);
}

TEST_CASE("server optimizers keep none, one or two moments") {
  swarm_options options;
  CHECK(actors::server_moments(options) == 0);
  options.server.step = server::nesterov{};
  CHECK(actors::server_moments(options) == 1);
  options.server.step = server::yogi{};
  CHECK(actors::server_moments(options) == 2);
}
