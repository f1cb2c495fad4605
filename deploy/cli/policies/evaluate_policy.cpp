#include "deploy/cli/policies/evaluate_policy.hpp"

#include <nlohmann/json.hpp>

#include "actors/workloads/reinforcement/reinforcement_plan.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"

namespace starling::deploy {

namespace {

std::string policy_score_text(const optimizers::policy_score& score, bool as_json) {
  auto figures = score.as_metrics();
  if (score.success_rate) figures["success_rate"] = *score.success_rate;
  if (score.standard_error) figures["return_standard_error"] = *score.standard_error;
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
  const auto file = read_command_swarm(given.swarm_file, flags);
  if (!file) return failure{refuse(file.error())};
  const auto model = load_model(given.policy);
  if (!model) return failure{refuse(model.error())};
  const auto trained = std::dynamic_pointer_cast<const optimizers::policy>(model->network);
  if (!trained) {
    return failure{
        refuse(given.policy +
               ": only the run folder or model.safetensors of a reinforcement learner plays in "
               "an environment; give labelled data for other models and for .onnx files")};
  }
  try {
    auto options = file->options;
    options.strategy = actors::learner_for(*trained);
    const auto score =
        actors::evaluate_in_environment(options, plug_ins_for(options), trained, model->parameters);
    if (score.arrivals && options.evaluation.samples > 0) {
      print_warnings(std::vector<std::string>{
          "evaluation.samples has no effect on a fleet; set environment.evaluation_steps"});
    }
    return policy_score_text(score, given.json);
  } catch (const invalid_swarm& error) {
    return failure{refuse(error_at(*file, error.key(), error.what()))};
  }
}

}  // namespace starling::deploy
