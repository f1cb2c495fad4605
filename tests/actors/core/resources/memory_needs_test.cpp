#include "actors/core/resources/memory_needs.hpp"

#include <string>

#include <doctest/doctest.h>

#include "actors/core/swarm/prepare.hpp"

namespace {

/// "key: message" of a swarm that is rejected; empty if it is not.
std::string rejection_of_large(const starling::swarm_options& options) {
  try {
    static_cast<void>(starling::actors::prepare(options, {}));
  } catch (const starling::invalid_swarm& e) {
    return e.key() + ": " + e.what();
  }
  return {};
}

}  // namespace

TEST_CASE("a model that fits in no memory is rejected with its key and size") {
  starling::swarm_options options;
  options.data = starling::dataset::digits{.samples = 100, .side = 4};
  options.model = starling::model::mlp{{16, 1'000'000, 1'000'000, 1'000'000, 10}};
  CHECK(rejection_of_large(options).starts_with(
      "model.layers: a model of 2000029000010 parameters needs at least 14.6 TiB of memory"));
}

TEST_CASE("many nodes with a model that fits once are rejected as swarm.nodes") {
  starling::actors::plan run;
  run.options.nodes = 1'000'000;
  run.dimension = 100'000'000;
  CHECK_THROWS_WITH(starling::actors::require_memory_for_round(run),
                    doctest::Contains("1000000 nodes with 100000000 parameters each needs"));
  run.options.rounds.sample = 1e-7;
  CHECK_NOTHROW(starling::actors::require_memory_for_round(run));
}
