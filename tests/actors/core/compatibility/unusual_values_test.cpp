#include "actors/core/compatibility/unusual_values.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

namespace {

std::string unusual_in(const swarm_options& options) {
  const auto run = sample_swarms::planned(options);
  std::string all;
  for (const auto& one : actors::unusual_value_warnings({run, {}, {}})) all += one + '\n';
  return all;
}

}  // namespace

TEST_CASE("an unusual value is named with its key and the usual range") {
  swarm_options options;
  CHECK(unusual_in(options).empty());
  options.strategy = strategy::sgd{.learning_rate = 5};
  CHECK(unusual_in(options) ==
        "strategy.learning_rate is 5, which is unusual: training is likely to diverge (usual: "
        "0.001 to 1)\n");
  options.strategy = strategy::sgd{.learning_rate = 0.5F, .work = {.batch = 1000}};
  CHECK(unusual_in(options).starts_with("strategy.batch is 1000"));
  options.strategy = strategy::adam{.learning_rate = 0.5F};
  CHECK(unusual_in(options).starts_with("strategy.learning_rate is 0.5"));
  options.strategy = strategy::adamw{.weight_decay = 10};
  CHECK(unusual_in(options).starts_with("strategy.weight_decay is 10"));
  options.strategy = strategy::sgd{};
  options.server.step = server::nesterov{.learning_rate = 7};
  CHECK(unusual_in(options).starts_with("server.learning_rate is 7"));
}

TEST_CASE("adapters get a warning unless strategy.trainable selects what is trained") {
  swarm_options options;
  options.model = model::pretrained{.folder = "gpt2", .lora = 4};
  CHECK(unusual_in(options).starts_with("model.lora adds adapters, but all parameters"));
  options.strategy = strategy::sgd{.work = {.trainable = {"lora_"}}};
  CHECK(unusual_in(options).empty());
}

TEST_CASE("a fanout is unusual above 64") {
  CHECK(unusual_in(sample_swarms::of(100, topology::gossip{.fanout = 64})).empty());
  CHECK(unusual_in(sample_swarms::of(100, topology::gossip{.fanout = 65}))
            .starts_with("topology.fanout is 65"));
}

TEST_CASE("any learning rate may suit an objective function") {
  swarm_options options;
  options.objective = objective::function{};
  options.strategy = strategy::sgd{.learning_rate = 5};
  CHECK(unusual_in(options).empty());
}

TEST_CASE("sparse updates get a warning under a rule that ranks each coordinate") {
  auto options = sample_swarms::of(10, topology::star{});
  options.exchange.compression = "top_k:0.05+int4";
  CHECK(unusual_in(options).empty());
  options.aggregation.rule = rule::median{};
  CHECK(unusual_in(options).starts_with("exchange.compression leaves most coordinates"));
  options.exchange.compression = "int4";
  CHECK(unusual_in(options).empty());
}

TEST_CASE("more fragments than rounds get a warning") {
  swarm_options options;
  options.exchange.fragments = options.rounds.max + 1;
  CHECK(unusual_in(options).starts_with("exchange.fragments is above rounds.max"));
}
