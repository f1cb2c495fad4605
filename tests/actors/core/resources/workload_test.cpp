#include "actors/core/resources/workload.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("a workload counts the parameters that are trained and those that are shared") {
  const auto sizes_with = [](const strategy::local_work& work) {
    auto options = sample_swarms::of(2, topology::mesh{});
    options.strategy = strategy::sgd{.work = work};
    actors::workload sizes;
    actors::plug_ins own;
    own.check_size = [&](const actors::prepared& known) {
      CHECK(known.run.initial.empty());
      sizes = actors::workload_of(known, {});
    };
    const auto ready = actors::prepare(options, own);
    CHECK(sizes.shared == ready.run.dimension);
    return sizes;
  };
  const auto part = sizes_with({.trainable = {"layers.1"}});
  CHECK(part.parameters == 16 * 8 + 8 + 8 * 10 + 10);
  CHECK(part.trained == 8 * 10 + 10);
  CHECK(part.data_bytes >= 100 * 16 * sizeof(float));
  CHECK(sizes_with({.personal = {"bias"}}).shared == 16 * 8 + 8 * 10);
}

TEST_CASE("a batch is no larger than the examples of a node") {
  const auto step_bytes = [](std::size_t batch) {
    auto options = sample_swarms::of(2, topology::mesh{});
    options.strategy = strategy::sgd{.work = {.batch = batch}};
    return actors::workload_of(actors::prepare(options), {}).step.scratch;
  };
  CHECK(step_bytes(20) < step_bytes(40));
  CHECK(step_bytes(40) == step_bytes(4000));
}
