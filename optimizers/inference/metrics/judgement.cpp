#include "optimizers/inference/metrics/judgement.hpp"

#include <cmath>

#include "optimizers/core/imbalance/decision_threshold.hpp"
#include "optimizers/core/metrics/held_out.hpp"

namespace starling::optimizers {

judgement judge(const trained_model& model, const dataset& examples) {
  judgement out;
  out.target = model.schema.label;
  dataset known;
  known.features = examples.features;
  known.classes = examples.classes;
  known.class_names = examples.class_names;
  for (std::size_t i = 0; i < examples.size(); ++i) {
    if (std::isnan(examples.targets[i])) continue;
    const auto input = examples.input(i);
    known.inputs.insert(known.inputs.end(), input.begin(), input.end());
    known.targets.push_back(examples.targets[i]);
  }
  out.left_out = examples.size() - known.size();
  const auto& threshold = model.threshold;
  const auto deciding = threshold ? with_threshold(model.network, *threshold) : model.network;
  out.figures =
      look_into(*deciding, &known, 0, model.parameters, model.schema.target, {}, threshold);
  return out;
}

}  // namespace starling::optimizers
