#include "actors/core/task/rare_classes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "deploy/library/described_swarm.hpp"
#include "messages/types/random.hpp"
#include "tests/simulation/swarms.hpp"
#include "tests/support/scratch_folder.hpp"

namespace {

using namespace simulation;

/// One row in 25 is positive, and lies one standard deviation higher.
run_result run_on_rare_class(const std::vector<std::string>& sets, const char* positive = "1",
                             const char* negative = "0") {
  const support::scratch_folder folder;
  starling::messages::random_source random(1);
  std::string table = "amount,label\n";
  for (int i = 0; i < 2'000; ++i) {
    const bool rare = i % 25 == 0;
    table += std::to_string(random.normal() + (rare ? 1 : 0));
    table.append(",").append(rare ? positive : negative).append("\n");
  }
  folder.write("rare.csv", table);
  const auto o = read_swarm(folder.write("swarm.yaml", R"(
swarm: {nodes: 3}
topology: {kind: mesh}
rounds: {max: 15}
model: {kind: softmax}
strategy: {kind: sgd}
data: {kind: csv, path: rare.csv, test_fraction: 0.5}
)"),
                            sets);
  return swarm_builder(o)
      .build()
      .train(o.model, o.strategy, o.data, o.partition)
      .virtual_time()
      .run();
}

double recall_of_rare_class(const run_result& result) {
  const auto& label = result.held_out->labels[result.held_out->positive];
  return static_cast<double>(label.right) / static_cast<double>(label.examples);
}

}  // namespace

TEST_CASE("a rare class is ranked well and missed, and found with class weights") {
  const auto plain = run_on_rare_class({});
  CHECK(recall_of_rare_class(plain) < 0.05);
  // In theory 0.76; the standard error with 40 positive examples is 0.04.
  CHECK(std::abs(plain.held_out->labels[1].auc - 0.76) < 0.1);
  for (const char* weights : {"balanced", "[1: 24]", "{1: 24}"}) {
    CAPTURE(weights);
    const auto set = std::string("strategy.class_weights=") + weights;
    CHECK(recall_of_rare_class(run_on_rare_class({set})) > 0.5);
  }
}

TEST_CASE("a threshold finds a rare class with the same model, and the accuracy follows it") {
  const auto plain = run_on_rare_class({});
  const auto low = run_on_rare_class({"evaluation.threshold=0.04"});
  CHECK(low.model_hash == plain.model_hash);
  CHECK(recall_of_rare_class(low) > 0.5);
  const auto& labels = low.held_out->labels;
  const auto examples = static_cast<double>(labels[0].examples + labels[1].examples);
  CHECK(std::abs(examples - 1'000) < 90);  // four standard deviations of a split by hashes
  CHECK(low.accuracy ==
        doctest::Approx(static_cast<double>(labels[0].right + labels[1].right) / examples));
}

TEST_CASE("a threshold needs to know its class, and weights need theirs to exist") {
  using doctest::Contains;
  CHECK_THROWS_WITH(
      run_on_rare_class({"evaluation.threshold=0.04"}, "ill", "well"),
      Contains("evaluation.positive must name the class that it is for (accepted: 'ill', 'well')"));
  const auto named =
      run_on_rare_class({"evaluation.threshold=0.04", "evaluation.positive=ILL"}, "ill", "well");
  CHECK(named.held_out->positive == 0);
  CHECK(recall_of_rare_class(named) > 0.5);
  CHECK_THROWS_WITH(run_on_rare_class({"strategy.class_weights=[fraud: 3]"}),
                    Contains("no class 'fraud' (accepted: '0', '1')"));
  CHECK_THROWS_WITH(run_on_rare_class({"strategy.class_weights=balanced", "data.regression=true",
                                       "model.kind=linear"}),
                    Contains("it needs classes"));
}
