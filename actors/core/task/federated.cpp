#include "actors/core/task/federated.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/aggregator/downlink_choice.hpp"
#include "actors/core/task/personal_models.hpp"
#include "actors/core/task/server_plan.hpp"
#include "optimizers/core/federated/adaptive_interval.hpp"
#include "optimizers/core/federated/corrected_learner.hpp"
#include "optimizers/core/federated/personal_learner.hpp"
#include "optimizers/core/federated/streamed_learner.hpp"

namespace starling::actors {

namespace {

using optimizers::learner_options;
using optimizers::learning_task;
using made_learner = std::unique_ptr<optimizers::strategy>;

bool has_variates(const strategy::options& how) {
  return std::holds_alternative<strategy::scaffold>(how) ||
         std::holds_alternative<strategy::feddyn>(how);
}

learner_factory local_steps(plan& run, const strategy::gradient& how) {
  if (has_variates(run.options.strategy)) {
    run.has_variate = true;
    run.initial = optimizers::with_variate(run.initial);
    return [how, shared = optimizers::variate_options{run.initial, share_drawn(run)}](
               learning_task task, const learner_options& o) {
      if (const auto* sgd = std::get_if<strategy::sgd>(&how)) {
        return optimizers::make_scaffold(*sgd, std::move(task), o, shared);
      }
      return optimizers::make_feddyn(std::get<strategy::fedprox>(how), std::move(task), o, shared);
    };
  }
  const bool normalised = std::holds_alternative<strategy::fednova>(run.options.strategy);
  const optimizers::adaptive_interval::options interval{
      optimizers::work_of(how).local_steps_max,
      run.graph->aggregators() > 0
          ? std::max<std::size_t>(1, static_cast<std::size_t>(
                                         share_drawn(run) * static_cast<float>(run.options.nodes)))
          : run.graph->links({0}) + 1};
  return [how = unsharded_part(how), normalised, interval](
             learning_task task, const learner_options& o) -> made_learner {
    if (normalised) return optimizers::make_fednova(std::get<strategy::sgd>(how), task, o);
    auto plain = optimizers::make_gradient_learner(how, std::move(task), o);
    if (interval.steps_max == 0) return plain;
    return std::make_unique<optimizers::adaptive_interval>(std::move(plain), interval);
  };
}

}  // namespace

float share_drawn(const plan& run) {
  const auto& rounds = run.options.rounds;
  if (run.graph->aggregators() == 0) return 1;
  if (rounds.mode != round_mode::asynchronous) return static_cast<float>(rounds.sample);
  return std::min(1.0F, static_cast<float>(rounds.buffer) / static_cast<float>(run.options.nodes));
}

std::shared_ptr<const optimizers::partial_model> keep_at_home(
    plan& run, const std::shared_ptr<const optimizers::model>& whole,
    const std::vector<std::string>& names) {
  using optimizers::partial_model;
  check_names(*whole, names, "strategy.personal");
  auto shared = std::make_shared<const partial_model>(whole, names, run.initial,
                                                      partial_model::selection::all_but_named);
  if (shared->dimension() == 0) {
    throw invalid_swarm("strategy.personal", "it names all parameters: some must be left to share");
  }
  run.initial = shared->part_of(run.initial);
  return shared;
}

void check_names(const optimizers::model& of, const std::vector<std::string>& parts,
                 const char* key) {
  const auto wrong = optimizers::partial_model::unknown(of, parts);
  if (!wrong) return;
  std::string names;
  for (const auto& block : of.layout()) names += (names.empty() ? "" : ", ") + block.name;
  constexpr std::size_t told_max = 400;
  if (names.size() > told_max) names = names.substr(0, names.rfind(',', told_max)) + ", …";
  throw invalid_swarm(
      key, "no parameters have '" + *wrong + "' in their name (there are " + names + ")");
}

learner_factory library_learner(prepared& out, const strategy::gradient& how,
                                std::shared_ptr<const optimizers::shares> shares) {
  auto& run = out.run;
  auto joint = local_steps(run, how);
  const auto& work = optimizers::work_of(how);
  if (work.personal.empty() && work.ditto == 0) return joint;
  const auto kept = std::make_shared<personal_models>(
      personal_models{out.learned, nullptr, out.data, std::move(shares),
                      std::vector<messages::tensor>(run.options.nodes)});
  if (!work.personal.empty())
    out.learned = kept->shared = keep_at_home(run, out.learned, work.personal);
  const auto history = run.personal_models = std::make_shared<personal_history>();
  run.personal = [kept, history](const messages::tensor& model) {
    auto models = kept->models;
    for (std::uint32_t i = 0; i < models.size(); ++i)
      models[i] = history->final_model({i}).value_or(models[i]);
    return kept->beside(model, models, false);
  };
  if (kept->shared) {
    run.personal_in_round = [kept](const messages::tensor& model, const auto& by_node) {
      return kept->beside(model, by_node, true);
    };
  }
  return [joint, how, kept, history, start = run.initial](const learning_task& task,
                                                          const learner_options& o) {
    return with_personal_history(history, o.node, [&](const optimizers::personal_sink& record) {
      const auto show = [kept, record, node = o.node.value](const messages::tensor& model) {
        if (node < kept->models.size()) kept->models[node] = model;
        record(model);
      };
      if (!kept->shared) return optimizers::with_ditto(joint(task, o), how, task, o, show);
      return optimizers::with_personal_layers(joint(task, o), kept->shared, start, show);
    });
  };
}

exchange_wrapper plan_exchange(plan& run, bool of_clients) {
  const auto& how = run.options.exchange;
  if (how.fragments == 0 || how.fragments > std::max<std::size_t>(1, run.dimension)) {
    throw invalid_swarm("exchange.fragments", "must be from 1 to " + std::to_string(run.dimension) +
                                                  ", the number of parameters that are exchanged");
  }
  if (how.compression != "none") {
    auto chain = messages::parse_chain(how.compression);
    if (!chain) throw invalid_swarm("exchange.compression", chain.error());
    chain->delta = false;  // an update is one
    run.codec.emplace(*chain, run.options.seed);
    if (of_clients) run.codec->keep_exact(run.running_statistics, run.fragments());
  }
  const auto downlink = choose_downlink(run.options, run.dimension);
  if (!downlink) throw invalid_swarm("exchange.compression_down", downlink.error());
  run.downlink = *downlink;
  run.exact_statistics = of_clients;
  return [parts = run.fragments(), overlap = how.overlap, flushed = run.flushed_round(),
          codec = run.codec,
          of_clients](made_learner made, messages::node_id node, messages::sample_count samples) {
    const optimizers::streamed_learner::options streamed{parts, overlap, samples, of_clients,
                                                         flushed};
    if (parts.count > 1 || overlap) {
      made = std::make_unique<optimizers::streamed_learner>(std::move(made), streamed);
    }
    if (codec) made = optimizers::with_error_feedback(std::move(made), *codec, parts, node);
    return made;
  };
}

learner_factory with_exchange(plan& run, learner_factory learner) {
  return [learner = std::move(learner), wrap = plan_exchange(run)](learning_task task,
                                                                   const learner_options& o) {
    const messages::sample_count samples{task.examples.size()};
    return wrap(learner(std::move(task), o), o.node, samples);
  };
}

void add_validation(prepared& out) {
  const auto& o = out.run.options;
  if (o.aggregation.by_loss.drop == 0) return;
  const auto test = out.validation ? out.validation : out.data.test;
  if (!test || test->size() == 0) {
    throw invalid_swarm("aggregation.by_loss.drop", "the aggregator needs held-out examples");
  }
  out.run.validation = [test, learned = out.learned,
                        count = o.aggregation.by_loss.examples](std::uint64_t seed) {
    messages::random_source random(seed);
    auto drawn = std::make_shared<optimizers::dataset>();
    drawn->features = test->features;
    const std::size_t there = test->size();
    for (std::size_t k = 0; k < std::min(count, there); ++k) {
      const std::size_t i = count < there ? random.below(there) : k;
      drawn->inputs.insert(drawn->inputs.end(), test->input(i).begin(), test->input(i).end());
      drawn->targets.push_back(test->targets[i]);
    }
    return optimizers::test_evaluator(learned, drawn);
  };
}

}  // namespace starling::actors
