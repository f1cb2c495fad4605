#include <filesystem>

#include "tests/support/places.hpp"

#include "tests/simulation/swarms.hpp"

// Figures that an independent framework gives for the same task (MNIST, a 784-100-10 perceptron, 10
// clients, 3 of them liars, one step of batch 32 a round, momentum 0.9, weight decay 1e-4, 600
// rounds): the mean at chance, every robust rule above 90 %.

using namespace simulation;

namespace {

const optimizers::data_split* mnist() {
  static const std::optional<optimizers::data_split> split = [] {
    const auto root = support::data_folder();
    std::optional<optimizers::data_split> loaded;
    if (!std::filesystem::exists(root / "mnist")) return loaded;
    auto read = optimizers::load(dataset::idx{root / "mnist"}, 7);
    REQUIRE(read);
    loaded = *std::move(read);
    return loaded;
  }();
  return split ? &*split : nullptr;
}

/// Mean of the test accuracy after rounds 500, 550 and 600; 0 where training went to infinity.
/// There the step is w -= 0.1 m with m = 0.9 m + 0.1 g on standardised pixels; here it is w -= 0.05
/// v with v = 0.9 v + g on pixels from 0 to 1, which make smaller gradients.
double accuracy_of(aggregation_options whom_to_believe) {
  swarm_options o;
  o.nodes = 10;
  o.topology = topology::star{};
  o.rounds.max = 600;
  o.evaluation.every = 50;
  o.aggregation = std::move(whom_to_believe);
  o.adversaries = {3, attack::inner_product{.scale = 3}};
  const auto result = swarm_builder(o)
                          .build()
                          .train(model::mlp{{784, 100, 10}},
                                 strategy::sgd{.learning_rate = 0.05F,
                                               .momentum = 0.9F,
                                               .weight_decay = 1e-4F,
                                               .work = {.batch = 32, .local_steps = 1}},
                                 *mnist())
                          .virtual_time()
                          .run();
  if (result.rounds < 600) return 0;  // what is no number is refused until nobody is left
  double sum = 0;
  for (const std::size_t round : {500U, 550U, 600U}) sum += result.per_round[round - 1].accuracy;
  return sum / 3;
}

aggregation_options believing(rule::options rule, std::vector<before> before = {}) {
  aggregation_options o;
  o.rule = std::move(rule);
  o.before = std::move(before);
  return o;
}

}  // namespace

TEST_CASE("inner product manipulation of 3 ruins the mean of MNIST and no robust rule" *
          doctest::test_suite("slow")) {
  if (mnist() == nullptr) {
    MESSAGE("skipped: no MNIST in STARLING_TEST_DATA");
    return;
  }
  CHECK(accuracy_of(believing(rule::mean{})) <= 0.15);
  CHECK(accuracy_of(believing(rule::krum{3})) >= 0.94);
  CHECK(accuracy_of(believing(rule::trimmed_mean{3}, {before::nnm})) >= 0.94);
  CHECK(accuracy_of(believing(rule::multi_krum{3})) >= 0.925);
  CHECK(accuracy_of(believing(rule::median{3})) >= 0.90);
  CHECK(accuracy_of(believing(rule::trimmed_mean{3})) >= 0.90);
  CHECK(accuracy_of(believing(rule::geometric_median{3})) >= 0.90);
}
