#include "actors/core/task/root_evaluation_driver.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <functional>
#include <future>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

using namespace starling;
using messages::tensor;

namespace {

tensor model_of_one(float value) {
  return tensor(std::vector<float>{value});
}

/// Two honest nodes and an adversary; the loss of each is its model plus its number.
struct evaluating_nodes {
  class node final : public optimizers::strategy {
   public:
    node(evaluating_nodes& all, std::uint32_t id) : all_(&all), id_(id) {}
    optimizers::proposal propose(messages::round_number /*round*/) override {
      if (all_->while_training) all_->while_training();
      return {model_, model_, {1}};
    }
    void adopt(const messages::combination& heard, messages::round_number /*round*/) override {
      model_ = heard.parameters;
      ++all_->adoptions;
    }
    [[nodiscard]] optimizers::evaluation evaluate() const override {
      if (id_ == all_->broken) throw std::domain_error("no data");
      return {static_cast<double>(model_.values()[0]) + id_, 0.25 * id_};
    }
    [[nodiscard]] tensor parameters() const override { return model_; }

   private:
    evaluating_nodes* all_;
    std::uint32_t id_;
    tensor model_ = model_of_one(0);
  };

  evaluating_nodes() {
    run.options.nodes = 3;
    run.options.adversaries.count = 1;
    run.strategies = [this](messages::node_id id) {
      return std::make_unique<node>(*this, id.value);
    };
    actors::let_nodes_evaluate(run);
    for (std::uint32_t i = 0; i < 3; ++i) nodes.push_back(run.strategies({i}));
  }

  actors::plan run;
  std::vector<std::unique_ptr<optimizers::strategy>> nodes;
  std::function<void()> while_training;
  std::size_t adoptions = 0;
  std::uint32_t broken = 99;
};

}  // namespace

TEST_CASE("the root's metrics are the means over all nodes") {
  evaluating_nodes swarm;
  const auto result = swarm.run.evaluate(model_of_one(10));
  CHECK(result.loss == 11);
  CHECK(result.accuracy == 0.25);
  swarm.nodes.clear();
  CHECK(std::isnan(swarm.run.evaluate(model_of_one(10)).loss));
}

TEST_CASE("a strategy with state adopts a model once, although it evaluates it for the root") {
  evaluating_nodes swarm;
  for (const auto& node : swarm.nodes) node->propose({1});
  CHECK(swarm.run.evaluate(model_of_one(10)).loss == 11);
  for (const auto& node : swarm.nodes) node->adopt({model_of_one(10), {}}, {1});
  CHECK(swarm.adoptions == 3);
  for (const auto& node : swarm.nodes) CHECK(node->parameters() == model_of_one(10));
}

TEST_CASE("the root does not wait for a node that is training") {
  evaluating_nodes swarm;
  double loss = 0;
  swarm.while_training = [&] {
    loss = std::async(std::launch::async, swarm.run.evaluate, model_of_one(10)).get().loss;
  };
  swarm.nodes[0]->propose({1});
  CHECK(loss == 11.5);
}

TEST_CASE("an evaluation that throws ends the node, not the root") {
  evaluating_nodes swarm;
  swarm.broken = 2;
  CHECK(swarm.run.evaluate(model_of_one(10)).loss == 10.5);
  CHECK_THROWS_AS(swarm.nodes[2]->propose({1}), std::domain_error);
}
