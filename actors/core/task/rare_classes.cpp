#include "actors/core/task/rare_classes.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/imbalance/class_weights.hpp"
#include "optimizers/core/imbalance/decision_threshold.hpp"
#include "optimizers/core/models/predictor.hpp"
#include "optimizers/registry.hpp"

namespace starling::actors {
namespace {

constexpr std::size_t classes_listed_max = 10;

strategy::class_weighting weighting_of(const swarm_options& o) {
  const auto how = optimizers::local_optimizer(o.strategy);
  return how ? optimizers::work_of(*how).class_weights : strategy::class_weighting{};
}

/// Throws: invalid_swarm for `key`, where examples have no class.
std::vector<std::string> class_names_for(const char* key, const swarm_options& o,
                                         const optimizers::dataset& train) {
  if (train.classes < 2 || std::holds_alternative<dataset::text>(o.data)) {
    throw invalid_swarm(key,
                        "it needs classes, which data.regression and data.kind text do not have: "
                        "leave it out");
  }
  auto names = train.class_names;
  while (names.size() < train.classes) names.push_back(std::to_string(names.size()));
  return names;
}

std::string accepted_classes(const std::vector<std::string>& names) {
  std::string text = " (accepted: ";
  for (std::size_t c = 0; c < std::min(names.size(), classes_listed_max); ++c) {
    text.append(c == 0 ? "'" : ", '").append(names[c]).append("'");
  }
  return text + (names.size() > classes_listed_max ? ", …)" : ")");
}

std::size_t class_called(const char* key, const std::vector<std::string>& names,
                         const std::string& name) {
  if (const auto exact = std::ranges::find(names, name); exact != names.end())
    return static_cast<std::size_t>(exact - names.begin());
  if (const auto found = optimizers::modules().find_word(names, name)) return *found;
  throw invalid_swarm(key, "the data have no class '" + name + "'" + accepted_classes(names));
}

std::vector<float> class_weights_for(const strategy::class_weighting& how,
                                     const std::vector<std::string>& names,
                                     const optimizers::data_split& data) {
  constexpr const char* key = "strategy.class_weights";
  if (how.balanced) {
    if (!data.class_counts.empty()) return optimizers::balanced_weights(data.class_counts);
    const auto elsewhere = [](const auto& site) { return site.train == 0 && site.nodes > 0; };
    if (std::ranges::any_of(data.members, elsewhere)) {
      throw invalid_swarm(key,
                          "balanced needs the class counts of all hosts, and not all have sent "
                          "them: set it and data.label at every host, or give the weights");
    }
    return optimizers::balanced_weights(optimizers::count_by_class(*data.train));
  }
  std::vector<float> weights(names.size(), 1);
  std::vector<bool> named(names.size());
  for (const auto& one : how.given) {
    const std::size_t c = class_called(key, names, one.name);
    if (named[c]) throw invalid_swarm(key, "class '" + names[c] + "' is named twice");
    named[c] = true;
    weights[c] = one.value;
  }
  return weights;
}

/// "class weights: '0' 0.51, '1' 25".
std::string weights_remark(const std::vector<std::string>& names,
                           const std::vector<float>& weights) {
  std::string text = "class weights: ";
  for (std::size_t c = 0; c < std::min(names.size(), classes_listed_max); ++c) {
    text.append(c == 0 ? "'" : ", '").append(names[c]).append("' ");
    text += optimizers::rounded_text(weights[c], 3);
  }
  return names.size() > classes_listed_max ? text + ", …" : text;
}

std::size_t positive_class(const evaluation_options& how, const std::vector<std::string>& names) {
  if (!how.positive.empty()) return class_called("evaluation.positive", names, how.positive);
  if (names.size() == 2) {
    const auto first = optimizers::read_boolean(names[0]);
    const auto second = optimizers::read_boolean(names[1]);
    if (first && second && *first != *second) return *first ? 0 : 1;
  }
  throw invalid_swarm(
      "evaluation.threshold",
      "evaluation.positive must name the class that it is for" + accepted_classes(names));
}

bool gives_probabilities(const optimizers::model& learned, std::size_t classes) {
  const auto* answers = dynamic_cast<const optimizers::predictor*>(&learned);
  if (answers == nullptr) return false;
  const auto parameters = optimizers::initial_parameters(learned, 0);
  const std::vector<float> input(learned.features());
  const std::vector<float> target(1);
  return answers->probabilities(parameters.values(), {input, target}).size() >= classes;
}

}  // namespace

bool balances_classes(const swarm_options& o) {
  return weighting_of(o).balanced;
}

std::shared_ptr<const optimizers::model> for_rare_classes(
    std::shared_ptr<const optimizers::model> plain, const swarm_options& o,
    optimizers::data_split& data) {
  if (const auto how = weighting_of(o); how.any()) {
    const auto names = class_names_for("strategy.class_weights", o, *data.train);
    auto weights = class_weights_for(how, names, data);
    if (o.privacy.protects_rows()) {  // clipping would undo a weight above 1
      const float largest = std::max(1.0F, std::ranges::max(weights));
      for (float& weight : weights) weight /= largest;
    }
    data.remarks.push_back(weights_remark(names, weights));
    auto weighted = optimizers::with_class_weights(std::move(plain), std::move(weights));
    if (!weighted) throw invalid_swarm("strategy.class_weights", weighted.error());
    plain = *std::move(weighted);
  }
  const auto& how = o.evaluation;
  if (how.threshold == 0 && how.positive.empty()) return plain;
  const char* const key = how.threshold == 0 ? "evaluation.positive" : "evaluation.threshold";
  const auto names = class_names_for(key, o, *data.train);
  if (!gives_probabilities(*plain, names.size())) {
    throw invalid_swarm(key, "it needs a model that gives a probability for each class");
  }
  data.threshold = {positive_class(how, names), how.threshold};
  return optimizers::with_threshold(std::move(plain), *data.threshold);
}

}  // namespace starling::actors
