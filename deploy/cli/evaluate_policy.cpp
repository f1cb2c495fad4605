#include "deploy/cli/evaluate_policy.hpp"

#include <nlohmann/json.hpp>

#include "actors/reinforcement/reinforcement_plan.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"

namespace starling::deploy {

namespace {

std::string policy_score_text(const optimizers::policy_score& score, bool as_json) {
  auto figures = score.as_metrics();
  if (score.success_rate) figures["success_rate"] = *score.success_rate;
  if (as_json) return nlohmann::json(figures).dump(2) + '\n';
  std::vector<std::vector<std::string>> rows{{"figure", "value"}};
  for (const auto& [name, value] : figures) {
    auto unit = name.ends_with("_rate") ? measure::fraction : measure::real;
    if (name == "arrivals") unit = measure::count;
    rows.push_back({name, describe(unit, value)});
  }
  return text_table(rows);
}

}  // namespace

messages::result<std::string, int> evaluate_saved_policy(const policy_arguments& given) {
  using messages::failure;
  override_flags flags;
  flags.sets = given.sets;
  const auto overrides = collect_overrides(flags);
  if (!overrides) return failure{refuse(overrides.error())};
  const auto file = read_swarm_file(given.swarm_file, *overrides);
  if (!file) return failure{refuse(file.error())};
  try {
    if (!strategy::as<strategy::reinforcement>(file->options.strategy)) {
      throw invalid_swarm(
          "strategy.kind",
          "only a reinforcement learner's policy is evaluated in a swarm file; give "
          "labelled data for any other model");
    }
    auto own = plug_ins_for(file->options);
    start_from_model(given.policy, file->options, own);
    return policy_score_text(actors::evaluate_start_policy(file->options, own), given.json);
  } catch (const invalid_swarm& error) {
    if (error.key() == "--start-from") return failure{refuse(std::string(error.what()))};
    return failure{refuse(error_at(*file, error.key(), error.what()))};
  }
}

}  // namespace starling::deploy
