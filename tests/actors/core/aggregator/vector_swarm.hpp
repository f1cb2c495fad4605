#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "tests/actors/small_swarm.hpp"

// Trees whose models are vectors, for what divides or compresses a model.

namespace vector_swarm {

using namespace small_swarm;

inline tensor random_vector(std::size_t size, std::uint64_t seed) {
  messages::random_source random(seed);
  auto made = tensor::uninitialised(size);
  for (float& x : made.mutate()) x = static_cast<float>(random.uniform()) - 0.5F;
  return made;
}

/// The model that a node has adopted.
struct adoption {
  node_id node;
  round_number round;
  tensor model;
};
using adoptions = std::vector<adoption>;

/// Proposes its model plus a vector of its own. Node i has i + 1 examples.
class drifter final : public optimizers::strategy {
 public:
  drifter(node_id self, tensor start, std::shared_ptr<adoptions> log)
      : self_(self), model_(std::move(start)), log_(std::move(log)) {}

  optimizers::proposal propose(round_number) override {
    auto next = random_vector(model_.size(), self_.value + 100);
    const auto sum = next.mutate();
    const auto own = model_.values();
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += own[i];
    return {next, model_, {self_.value + 1}, 0};
  }
  void adopt(const messages::combination& heard, round_number round) override {
    model_ = heard.parameters;
    log_->push_back({self_, round, model_});
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {}; }
  [[nodiscard]] tensor parameters() const override { return model_; }

 private:
  node_id self_;
  tensor model_;
  std::shared_ptr<adoptions> log_;
};

struct vector_tree {
  vector_tree(const topology::options& graph, std::size_t nodes, std::uint64_t rounds,
              std::size_t dimension)
      : plan(plan_of(graph, nodes, rounds)) {
    plan->dimension = dimension;
    plan->initial = random_vector(dimension, 1);
    plan->options.evaluation.every = 1;
    plan->strategies = [start = plan->initial, log = adopted](node_id id) {
      return std::make_unique<drifter>(id, start, log);
    };
  }
  [[nodiscard]] std::uint32_t root() const {
    return static_cast<std::uint32_t>(plan->graph->members() - 1);
  }

  std::shared_ptr<adoptions> adopted = std::make_shared<adoptions>();
  std::shared_ptr<actors::plan> plan;
};

template <class Message>
std::size_t count_sent(const small_swarm::swarm& all) {
  return static_cast<std::size_t>(std::ranges::count_if(
      all.sent, [](const letter& l) { return std::holds_alternative<Message>(l.what); }));
}

}  // namespace vector_swarm
