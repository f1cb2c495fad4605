#include "actors/core/task/training_alone.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/device/device_queue_driver.hpp"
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

void warn_of_failure(run_result& result, const personal_result& site, const std::exception& error) {
  result.warn(run_cause::code_failed, site.name + " has failed to train alone: " + error.what());
}

void take_figures_alone(personal_result& site, const optimizers::measurement& measured) {
  site.loss = measured.value_of("loss");
  site.accuracy = measured.value_of("accuracy");
}

struct lone_trainer {
  personal_result* site;
  std::unique_ptr<asynchronous_member> member;
  std::function<optimizers::measurement()> figures{};
};

/// All trainers have a request at once. One that fails is left out.
void train_side_by_side(std::vector<lone_trainer> trainers, run_result& result,
                        const std::atomic<bool>* interrupt) {
  const auto is_stopped = [interrupt] { return interrupt != nullptr && *interrupt; };
  const auto each = [&](const auto& step) {
    for (auto& one : trainers) {
      try {
        if (one.member && !is_stopped()) step(one);
      } catch (const std::exception& error) {
        warn_of_failure(result, *one.site, error);
        one.member.reset();
      }
    }
  };
  each([&](lone_trainer& one) { one.member->connect({.is_stopped = is_stopped}); });
  const auto rounds = result.best_round > 0 ? result.best_round : result.rounds;
  for (messages::round_number round{1}; round.value <= rounds; ++round) {
    each([round](lone_trainer& one) { one.member->call(round, {}, {}); });
    each([round](lone_trainer& one) {
      one.member->await_call();
      optimizers::go_on_from(*one.member, one.member->propose(round).parameters, round);
    });
  }
  each([&](lone_trainer& one) {
    one.figures = one.member->begin_measuring(one.member->parameters(), {result.rounds});
  });
  each([](lone_trainer& one) { take_figures_alone(*one.site, one.figures()); });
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
          how, {nodes.whole, {nodes.data.train, own}, nullptr, start},
          {.node = {i},
           .seed = ended.options.seed,
           .device = ended.device ? ended.device->learner_of({i}) : nullptr});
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
    std::vector<lone_trainer> trainers;
    for (auto& site : result.sites) {
      try {
        auto made = make({site.node});
        if (dynamic_cast<asynchronous_member*>(made.get()) != nullptr) {
          trainers.emplace_back(lone_trainer{&site, nullptr})
              .member.reset(dynamic_cast<asynchronous_member*>(made.release()));
          continue;
        }
        const auto model = trained_alone(*made, result, interrupt);
        if (model.empty()) continue;
        take_figures_alone(site, dynamic_cast<const optimizers::external_member&>(*made).measure(
                                     model, {result.rounds}));
      } catch (const std::exception& error) {  // the swarm's result stands
        warn_of_failure(result, site, error);
      }
    }
    train_side_by_side(std::move(trainers), result, interrupt);
  };
}

}  // namespace starling::actors
