#include "actors/core/task/training_alone.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/external/asynchronous_member_driver.hpp"
#include "actors/core/reports/run_result.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/external_member.hpp"

namespace starling::actors {

namespace {

/// Empty if the training fails or is interrupted.
messages::tensor trained_alone(optimizers::strategy& node, const run_result& result,
                               const std::atomic<bool>* interrupt) {
  const auto rounds = result.best_round > 0 ? result.best_round : result.rounds;
  for (messages::round_number round{1}; round.value <= rounds; ++round) {
    auto proposed = node.propose(round);
    if (proposed.withheld || (interrupt != nullptr && *interrupt)) return {};
    optimizers::go_on_from(node, std::move(proposed.parameters), round);
  }
  return node.parameters();
}

}  // namespace

void plan_training_alone(plan& run, personal_models nodes, const strategy::gradient& how,
                         const messages::tensor& start) {
  run.train_alone = [nodes = std::move(nodes), how, start](const plan& ended, run_result& result,
                                                           const std::atomic<bool>* interrupt) {
    personal_models alone{nodes.whole, nullptr, nodes.data, nodes.shares,
                          std::vector<messages::tensor>(ended.options.nodes)};
    for (std::uint32_t i = 0; i < alone.models.size(); ++i) {
      const auto& own = (*nodes.shares)[i];
      if (!ended.lives_here({i}) || own.empty()) continue;
      const auto learner = optimizers::make_learner(
          how, {nodes.whole, {nodes.data.train, own}, nullptr, start}, {{i}, ended.options.seed});
      alone.models[i] = trained_alone(*learner, result, interrupt);
    }
    result.sites = alone.beside(nodes.shared ? nodes.shared->whole_of(result.model) : result.model,
                                alone.models, false);
    for (auto& site : result.sites) {
      site.model = {};
      const auto own = std::ranges::find(result.personal, site.node, &personal_result::node);
      if (own == result.personal.end()) continue;
      site.joint_loss = own->loss;
      site.joint_accuracy = own->accuracy;
    }
  };
}

void plan_training_alone(plan& run, optimizers::strategy_factory make) {
  run.train_alone = [make = std::move(make)](const plan&, run_result& result,
                                             const std::atomic<bool>* interrupt) {
    if (result.sites.empty())
      result.warnings.emplace_back(
          "evaluation.alone has no effect: no client here has held-out data");
    for (auto& site : result.sites) {
      try {
        const auto made = make({site.node});
        if (auto* later = dynamic_cast<asynchronous_member*>(made.get()))
          later->connect(
              {.is_stopped = [interrupt] { return interrupt != nullptr && *interrupt; }});
        const auto model = trained_alone(*made, result, interrupt);
        if (model.empty()) continue;
        const auto measured =
            dynamic_cast<const optimizers::external_member&>(*made).measure(model, {result.rounds});
        site.loss = measured.value_of("loss");
        site.accuracy = measured.value_of("accuracy");
      } catch (const std::exception& error) {  // the swarm's result stands
        result.warn(run_cause::code_failed,
                    site.name + " has failed to train alone: " + error.what());
      }
    }
  };
}

}  // namespace starling::actors
