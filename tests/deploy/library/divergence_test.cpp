#include "deploy/library/divergence.hpp"

#include <doctest/doctest.h>

#include "deploy/library/starling.hpp"

using namespace starling;

namespace {

/// y = x, at x = ±1.
std::shared_ptr<optimizers::dataset> points_on_line(std::size_t features = 1) {
  auto points = std::make_shared<optimizers::dataset>();
  points->features = features;
  for (int i = 0; i < 64; ++i) {
    points->targets.push_back(i % 2 == 0 ? 1.0F : -1.0F);
    points->inputs.insert(points->inputs.end(), features, points->targets.back());
  }
  return points;
}

training line_learned(float learning_rate, swarm_builder nodes = swarm_builder(),
                      model_choice network = model::linear{}, std::size_t test_features = 1) {
  return nodes.nodes(4)
      .build()
      .train(std::move(network),
             strategy::sgd{.learning_rate = learning_rate, .work = {.local_steps = 2}},
             optimizers::data_split{points_on_line(), points_on_line(test_features)})
      .max_rounds(8)
      .on_news([](const run_news&) {})
      .virtual_time();
}

}  // namespace

TEST_CASE("a run that diverges slowly or at once has failed, and says why") {
  for (const topology::options& shape : {topology::options(topology::mesh{}), {topology::star{}}}) {
    for (const float learning_rate : {4.0F, 1e30F}) {
      CAPTURE(learning_rate);
      const auto result = line_learned(learning_rate, swarm_builder().topology(shape)).run();
      CHECK(result.stopped_by == stop_reason::diverged);
      CHECK_FALSE(result.succeeded());
      CHECK(result.diagnosis.starts_with(result.detail));
      CHECK(result.warnings.empty());
    }
    CHECK(line_learned(0.1F, swarm_builder().topology(shape)).run().succeeded());
  }
}

TEST_CASE("the best model of a run with patience has not diverged, unless no round improved") {
  const deploy::diagnosis grown{"the loss grew", {}, true};
  swarm_options options;
  options.rounds.patience = 3;
  for (const std::uint64_t best_round : {1U, 5U}) {
    run_result result;
    result.stopped_by = stop_reason::no_improvement;
    result.best_round = best_round;
    deploy::mark_divergence(result, options, grown);
    CHECK(result.succeeded() == (best_round == 5));
  }
}

TEST_CASE("a lost quorum is no divergence because one node has sent NaN") {
  run_result result;
  result.nodes = 4;
  result.stopped_by = stop_reason::quorum_lost;
  constexpr auto non_finite = static_cast<std::size_t>(messages::refusal::non_finite);
  result.refused_by_peer[{1}][non_finite] = 1;
  auto& last = result.per_round.emplace_back();
  last.refused[non_finite] = 1;
  last.accepted = 3;
  deploy::mark_divergence(result, {}, {"the model grew", {}, true});
  CHECK(result.stopped_by == stop_reason::quorum_lost);
  CHECK(deploy::non_finite_updates_warning(result).starts_with("updates of node 1 were rejected"));
}

TEST_CASE("test examples of another width are rejected") {
  CHECK_THROWS_WITH_AS(line_learned(0.1F, {}, model::linear{}, 3).run(),
                       "the test examples have 3 features, and the training examples 1",
                       invalid_swarm);
}

TEST_CASE("an mlp without layers takes its sizes from the data") {
  const auto result = line_learned(0.01F, {}, model::mlp{}).run();
  CHECK(result.succeeded());
  CHECK(result.model.size() == 128 + 128 + 128 + 1);
}
