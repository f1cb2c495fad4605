#include "actors/core/resources/search_memory.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("a particle has three points, and CMA-ES two matrices") {
  actors::plan run;
  run.dimension = 1000;
  run.options.nodes = actors::positions_nodes_max + 1;  // none reports its positions
  run.options.strategy = strategy::pso{.work = {.particles = 1000}};
  CHECK(actors::search_bytes_per_node(run) == doctest::Approx(24e6).epsilon(0.01));
  run.options.strategy = strategy::cma_es{};
  CHECK(actors::search_bytes_per_node(run) == doctest::Approx(16e6).epsilon(0.05));
}
