// The rows of the compatibility table for a split model.

#include <algorithm>

#include "actors/core/compatibility/features.hpp"
#include "actors/split/split_plan.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::actors {
namespace {

using features::facts;

constexpr feature split_model_feature{"split.parts",
                                      [](facts f) { return f.options.split.enabled(); }};

void exclude_from_split(std::vector<incompatibility>& rows, std::initializer_list<feature> settings,
                        std::string_view reason, std::string_view remedy = "remove either") {
  for (const auto& setting : settings)
    rows.push_back({setting, split_model_feature, reason, remedy});
}

bool has_rule_of_whole_updates(facts f) {
  const auto& rules = f.run.live.rules;
  return rules && std::ranges::any_of(rules->starts(), [&](auto from) {
           return !rules->at(from)->make()->works_by_coordinate();
         });
}

bool has_attack_beyond_stage(facts f) {
  const auto& all = f.options.adversaries;
  if (all.count == 0) return false;
  const auto poison = f.own.attack ? f.own.poison : aggregation::poison_of(all.how);
  return poison.flip_labels || poison.trigger > 0 || !all.claims.empty() ||
         attack_of_stages(f.options, f.own)->eavesdrops();
}

void reject_split_rounds(std::vector<incompatibility>& rows) {
  using namespace features;
  exclude_from_split(
      rows,
      {{"topology.kind other than mesh",
        [](facts f) {
          return f.own.graph ||
                 !std::holds_alternative<starling::topology::mesh>(f.options.topology);
        }}},
      "all holders of a part must end a round with the same parameters", "use topology.kind: mesh");
  exclude_from_split(
      rows,
      {asynchronous,
       {"rounds.mode: semi_synchronous",
        [](facts f) { return f.options.rounds.mode == round_mode::semi_synchronous; }},
       sampling,
       overlap,
       fragments,
       {"faults.absent, faults.absences or faults.slow",
        [](facts f) {
          const auto& all = f.options.faults;
          return all.absent > 0 || !all.absences.empty() || all.slow > 0;
        }},
       {"population.spawn, population.retire or population.move",
        [](facts f) {
          const auto& all = f.options.population;
          return !all.spawn.empty() || !all.retire.empty() || !all.move.empty();
        }}},
      "the stages of a pipeline train each round together, from the same aggregate");
  exclude_from_split(
      rows,
      {vote,
       by_loss,
       alone,
       {"hosts.agree_on_model", [](facts f) -> bool { return f.options.hosts.agree_on_model; }},
       {"the program's own metrics or round stages",
        [](facts f) { return f.own.metrics || !f.own.stages.empty(); }}},
      "it needs the whole model in one place");
  exclude_from_split(rows,
                     {{"rounds.patience", [](facts f) { return f.options.rounds.patience > 0; }}},
                     "the stages do not keep their best parameters", "use rounds.until_loss_below");
}

void reject_split_protections(std::vector<incompatibility>& rows) {
  using namespace features;
  exclude_from_split(rows,
                     {{"privacy.epsilon", [](facts f) { return f.options.privacy.enabled(); }},
                      {"secure_aggregation.enabled",
                       [](facts f) { return f.options.secure_aggregation.enabled; }}},
                     "activations travel without noise or masks, and they reveal the text");
  exclude_from_split(
      rows,
      {{"aggregation.rule that does not work by coordinate", has_rule_of_whole_updates},
       detection,
       {"aggregation.reputation.enabled",
        [](facts f) { return f.options.aggregation.keeps_reputations(); }}},
      "no node sees a whole update, and honest stages pass a Byzantine stage's values on",
      "use mean, median or trimmed_mean alone");
  exclude_from_split(
      rows,
      {{"adversaries.attack that poisons data or reads other updates, or adversaries.claims",
        has_attack_beyond_stage}},
      "a simulated stage forges only its gradients and its own update",
      "use an attack such as sign_flip");
}

void reject_split_hosts(std::vector<incompatibility>& rows) {
  exclude_from_split(rows,
                     {{"hosts.list with guest slots, gateways, other roles or hosts without nodes",
                       [](facts f) {
                         return std::ranges::any_of(f.options.hosts.list, [](const auto& host) {
                           return !host.is_site() || host.role != host_role::contributor ||
                                  !host.gateway.empty();
                         });
                       }},
                      {"hosts.peers_max", [](facts f) { return f.options.hosts.peers_max > 0; }}},
                     "each host holds fixed stages, and must reach all others");
  exclude_from_split(
      rows, {{"data.name", [](facts f) { return !f.options.data_name.empty(); }}},
      "a pipeline cannot span the sites of a federation, because activations reveal the text");
}

void reject_split_training(std::vector<incompatibility>& rows) {
  using namespace features;
  exclude_from_split(
      rows,
      {searching,
       agents,
       {"strategy.kind other than sgd, adam, adamw and fedprox",
        [](facts f) { return !strategy::as<strategy::gradient>(f.options.strategy); }},
       sharded,
       adaptive_steps},
      "a stage takes plain optimizer steps on its own blocks");
  exclude_from_split(rows,
                     {{"the program's own clients, learners or starting parameters",
                       [](facts f) { return f.own.strategies || f.own.learner || f.own.start; }}},
                     "they hold a whole model",
                     "use the library's transformers, or a script with PyTorch stages");
  exclude_from_split(rows, {personal, ditto}, "a node has no model of its own");
  exclude_from_split(
      rows,
      {{"model.precision",
        [](facts f) { return optimizers::storage_of(f.options.model).halves.has_value(); }},
       {"strategy.device", [](facts f) { return f.work.device != strategy::device::cpu; }}},
      "native stages compute in float32 on the processor");
  exclude_from_split(
      rows,
      {{"script.ranks",
        [](facts f) { return f.options.script.enabled() && f.options.script.ranks > 1; }}},
      "each stage is one process");
  exclude_from_split(rows,
                     {{"data.kind other than text",
                       [](facts f) {
                         return f.task_known() && !f.own.data && !f.options.script.enabled() &&
                                !std::holds_alternative<dataset::text>(f.options.data);
                       }}},
                     "only language models are split natively", "use data.kind: text, or a script");
}

}  // namespace

void reject_with_split(std::vector<incompatibility>& rows) {
  reject_split_rounds(rows);
  reject_split_protections(rows);
  reject_split_hosts(rows);
  reject_split_training(rows);
}

bool is_about_split(const incompatibility& row) {
  return row.other.holds == split_model_feature.holds;
}

void warn_with_split(std::vector<incompatibility>& rows) {
  rows.push_back({{"split.blocks, split.compression, split.train, split.prompt, split.tokens, "
                   "split.temperature"},
                  {"split.parts: 1", [](facts f) { return !f.options.split.enabled(); }},
                  "the model is not split"});
  rows.push_back({{"model.*, data.*, strategy.*"},
                  {"split.parts and script.file",
                   [](facts f) { return f.options.split.enabled() && f.options.script.enabled(); }},
                  "the script brings the model, the data and the optimizer",
                  {},
                  [](facts f, conflict& found) {
                    found.setting.clear();
                    for (const char* section : {"model.*", "data.*", "strategy.*"}) {
                      for (const auto& key : f.context.keys_set(section)) {
                        const auto read = {"strategy.batch", "strategy.micro_batches",
                                           "strategy.local_steps", "strategy.local_epochs",
                                           "strategy.clip"};
                        if (std::ranges::count(read, key) == 0)
                          found.setting += (found.setting.empty() ? "" : ", ") + key;
                      }
                    }
                    found.key = found.setting.substr(0, found.setting.find(','));
                    return !found.setting.empty();
                  }});
}

}  // namespace starling::actors
