#include "actors/core/task/root_evaluation_driver.hpp"

#include <exception>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "aggregation/robust/claim_bounds.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::actors {

namespace {

using messages::round_number;
using messages::tensor;

/// A node's strategy, which the node's actor and the root's take turns to use.
struct lent_strategy {
  std::mutex mutex;
  std::unique_ptr<optimizers::strategy> strategy;
  round_number proposed{};
  bool adopted_early = false;  ///< The model of round `proposed`.
  /// Of an evaluation for the root. The node crashes with it, and is restarted; the root does not.
  std::exception_ptr failure;

  /// None where it is busy or broken.
  std::optional<optimizers::evaluation> evaluate(const tensor& model) {
    const std::unique_lock lock(mutex, std::try_to_lock);
    if (!lock || failure) return std::nullopt;
    try {
      if (strategy->parameters().size() != model.size()) return std::nullopt;
      optimizers::go_on_from(*strategy, model, proposed);
      const auto result = strategy->evaluate();
      adopted_early = true;
      return result;
    } catch (...) {
      failure = std::current_exception();
      return std::nullopt;
    }
  }
};

/// The node's side of a `lent_strategy`.
class lending_node final : public optimizers::strategy {
 public:
  explicit lending_node(std::shared_ptr<lent_strategy> lent) : lent_(std::move(lent)) {}

  optimizers::proposal propose(round_number round) override {
    const std::lock_guard lock(lent_->mutex);
    if (lent_->failure) std::rethrow_exception(lent_->failure);
    lent_->proposed = round;
    lent_->adopted_early = false;
    return lent_->strategy->propose(round);
  }
  void adopt(const messages::combination& heard, round_number round) override {
    const std::lock_guard lock(lent_->mutex);
    if (std::exchange(lent_->adopted_early, false) && round == lent_->proposed) return;
    lent_->strategy->adopt(heard, round);
  }
  void work_ahead() override {
    const std::lock_guard lock(lent_->mutex);
    lent_->strategy->work_ahead();
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override {
    const std::lock_guard lock(lent_->mutex);
    return lent_->strategy->evaluate();
  }
  [[nodiscard]] tensor parameters() const override {
    const std::lock_guard lock(lent_->mutex);
    return lent_->strategy->parameters();
  }
  [[nodiscard]] messages::sample_count worked() const override {
    const std::lock_guard lock(lent_->mutex);
    return lent_->strategy->worked();
  }
  bool exchange(optimizers::state& s) override {
    const std::lock_guard lock(lent_->mutex);
    return lent_->strategy->exchange(s);
  }

 private:
  std::shared_ptr<lent_strategy> lent_;
};

/// The strategies of the nodes that live in this process, by node.
struct lent_strategies {
  std::mutex mutex;
  std::vector<std::weak_ptr<lent_strategy>> by_node;

  std::vector<std::weak_ptr<lent_strategy>> now() {
    const std::lock_guard lock(mutex);
    return by_node;
  }
};

}  // namespace

void let_nodes_evaluate(plan& run) {
  const auto all = std::make_shared<lent_strategies>();
  all->by_node.resize(run.options.nodes);
  run.strategies = [all, make = std::move(run.strategies)](
                       messages::node_id id) -> std::unique_ptr<optimizers::strategy> {
    auto lent = std::make_shared<lent_strategy>();
    lent->strategy = make(id);
    const std::lock_guard lock(all->mutex);
    all->by_node[id.value] = lent;
    return std::make_unique<lending_node>(std::move(lent));
  };
  const auto liars = run.live.rules ? run.liars_tolerated({run.options.rounds.max}) : 0;
  run.evaluate = [all, liars](const tensor& model) -> optimizers::evaluation {
    std::vector<aggregation::weighted_claim> losses;
    std::vector<aggregation::weighted_claim> accuracies;
    for (const auto& node : all->now()) {
      const auto lent = node.lock();
      const auto one = lent ? lent->evaluate(model) : std::nullopt;
      if (!one) continue;
      losses.push_back({one->loss});
      accuracies.push_back({one->accuracy});
    }
    return {aggregation::bounded_mean(losses, liars), aggregation::bounded_mean(accuracies, liars)};
  };
}

}  // namespace starling::actors
