#include "optimizers/core/model_files/model_metadata.hpp"

#include <nlohmann/json.hpp>

#include "optimizers/core/models/zoo.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

using nlohmann::json;

model_metadata notes_on_model(const starling::model::options& model, const dataset& learned) {
  model_metadata notes{{"output", learned.classes > 0 ? "softmax" : "linear"}};
  if (const auto* layers = std::get_if<starling::model::mlp>(&model)) {
    const auto hidden = activation_for(layers->hidden, learned.classes > 0);
    notes["activation"] = hidden == starling::model::activation::relu ? "relu" : "tanh";
  }
  if (const auto stack = layers_of(model)) {
    notes["stack"] = json(*stack).dump();
    notes["shape"] = json(learned.shape).dump();
    notes["features"] = std::to_string(learned.features);
    notes["outputs"] = std::to_string(std::max<std::size_t>(1, learned.classes));
  }
  if (!learned.token_pairs.empty()) {
    notes["token_pairs"] = json(learned.token_pairs).dump();
  }
  if (learned.tokenizer) notes.merge(modules().files_of(*learned.tokenizer));
  return notes;
}

model_metadata notes_on_range(const input_range& range) {
  if (range.low.empty()) return {};
  return {{"input_min", json(range.low).dump()}, {"input_max", json(range.high).dump()}};
}

}  // namespace starling::optimizers
