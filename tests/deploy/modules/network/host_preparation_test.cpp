#include "deploy/modules/network/host_preparation.hpp"

#include <doctest/doctest.h>

#include "tests/support/hosts_in_memory.hpp"

using namespace starling;

namespace {

/// 60 examples with this target.
optimizers::data_split constant_examples(float target) {
  auto all = std::make_shared<optimizers::dataset>();
  all->features = 1;
  all->inputs.resize(60);
  all->targets.resize(60, target);
  return {all, all};
}

}  // namespace

TEST_CASE("hosts divide equal examples in memory, and train on all of those that differ") {
  for (const bool differ : {false, true}) {
    const auto results = support::results_of_two_hosts([&](const swarm& both, std::size_t host) {
      return both
          .train(model::linear{}, strategy::sgd{.work = {.batch = 10, .local_epochs = 1}},
                 constant_examples(differ && host == 1 ? 3 : 1))
          .max_rounds(1);
    });
    for (const auto& result : results) {
      CHECK(result.succeeded());
      CHECK(result.samples == (differ ? 60 : 30));
      CHECK(result.model_hash == results.front().model_hash);
    }
  }
}
