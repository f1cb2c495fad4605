#include "optimizers/onnx/onnx_export.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <vector>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/own_model.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/networks/network.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"
#include "optimizers/onnx/format/onnx_hash.hpp"
#include "optimizers/onnx/layer_nodes.hpp"
#include "optimizers/onnx/onnx_form.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

namespace {

using sizes = onnx_graph::sizes;

/// Shape: features; empty where the inputs are no table's, and none was missing.
std::vector<float> missing_values(const trained_model& model) {
  std::vector<float> values;
  if (model.schema.inputs.empty() && model.schema.scaling.missing.empty()) return values;
  for (std::size_t i = 0; i < model.network->features(); ++i) {
    values.push_back(missing_value(model.schema.scaling, i));
  }
  return values;
}

/// Sets the input "a missing" to 1 where "a" is NaN. `instead`: what replaces each missing input.
std::string with_missing_flags(const std::vector<std::string>& names, std::vector<float> instead,
                               std::string x, onnx_graph& to) {
  sizes sources;
  bool any = false;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool is_flag = i > 0 && names[i] == names[i - 1] + " missing";
    sources.push_back(onnx_size(is_flag ? i - 1 : i));
    if (is_flag) instead[i] = 1;
    any = any || is_flag;
  }
  if (!any) return x;
  const auto source = to.add("Gather", {x, to.constant(sources)}, {{"axis", std::int64_t{1}}});
  return to.add("Where",
                {to.add("IsNaN", {source}), to.constant({onnx_size(instead.size())}, instead), x});
}

/// Examples as they were learned from: unit factors, missing values, x' = (x - offset) factor.
std::string scaled(const trained_model& model, const std::vector<float>& units, std::string x,
                   onnx_graph& to) {
  const auto& s = model.schema.scaling;
  const auto row = [&](const std::vector<float>& all) {
    return to.constant({onnx_size(all.size())}, all);
  };
  if (!units.empty()) x = to.add("Mul", {x, row(units)});
  if (const auto instead = missing_values(model); !instead.empty()) {
    x = with_missing_flags(model.schema.inputs, instead, std::move(x), to);
    x = to.add("Where", {to.add("IsNaN", {x}), row(instead), x});
  }
  if (s.offset.empty()) return x;
  return to.add("Mul", {to.add("Sub", {x, row(s.offset)}), row(s.factor)});
}

/// What `from_onnx` needs to read a table as the model does. `graph_factors`: for each input, the
/// unit factor that the graph applies by itself.
model_metadata onnx_notes(const trained_model& model, bool text,
                          const std::vector<float>& graph_factors) {
  const auto as_json = [](const auto& value) {
    return nlohmann::json(value).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  };
  const auto& schema = model.schema;
  auto notes = notes_on_inputs(model.units, model.range);
  notes.merge(notes_on_table_format(model.table_format));
  notes["graph_factors"] = as_json(graph_factors);
  if (model.answer_width > 1) notes["continuous_actions"] = "true";
  if (model.wants_planes) notes["channels_first"] = "true";
  if (!schema.inputs.empty()) notes["inputs"] = as_json(schema.inputs);
  if (!schema.classes.empty() && !text) notes["classes"] = as_json(schema.classes);
  if (!schema.cell_units.empty()) notes["cell_units"] = as_json(schema.cell_units);
  if (!schema.label.empty()) notes["target"] = schema.label;
  if (schema.typed) notes[schema_key] = to_json(*schema.typed);
  if (const auto missing = missing_values(model); !missing.empty()) {
    notes["input_missing"] = as_json(missing);
  }
  if (model.threshold) {
    notes["decision_threshold"] = as_json(model.threshold->probability);
    notes["positive_class"] = messages::printable(schema.classes[model.threshold->positive]);
  }
  return notes;
}

std::string of_mlp(const mlp& net, std::string x, const float* w, onnx_graph& to) {
  const auto blocks = net.layout();
  for (std::size_t i = 0; i < blocks.size(); i += 2) {
    const auto& weight = blocks[i];
    const auto& bias = blocks[i + 1];
    const std::size_t outputs = weight.shape[0], inputs = weight.shape[1];
    x = to.add("Gemm",
               {x,
                to.constant({onnx_size(outputs), onnx_size(inputs)},
                            {w + weight.offset, outputs * inputs}),
                to.constant({onnx_size(outputs)}, {w + bias.offset, outputs})},
               {{"transB", std::int64_t{1}}});
    const bool last = i + 2 == blocks.size();
    if (!last) x = to.add(net.hidden() == starling::model::activation::relu ? "Relu" : "Tanh", {x});
  }
  return x;
}

/// The actor alone: its scores for the last step, or its continuous action within the bounds.
std::string of_policy(const policy& acting, std::string x, const float* w, onnx_graph& to) {
  const policy_shape& shape = acting.shape();
  const auto context = onnx_size(shape.context);
  const auto outputs = onnx_size(shape.outputs());
  x = to.add("Reshape", {x, to.constant(sizes{-1, 1, context, onnx_size(shape.step_size())})});
  x = add_layer(acting.actor(), {1, shape.context, shape.step_size()}, x, w, to);
  x = to.add("Gather", {x, to.constant(sizes{context - 1})}, {{"axis", std::int64_t{2}}});
  x = to.add("Reshape", {x, to.constant(sizes{-1, outputs})});
  if (!shape.spaces.continuous()) return x;
  std::vector<float> centres, factors;
  for (std::size_t k = 0; k < shape.outputs(); ++k) {
    centres.push_back(shape.scale_of_action(k).centre);
    factors.push_back(shape.scale_of_action(k).factor);
  }
  x = to.add("Mul", {x, to.constant({outputs}, factors)});
  x = to.add("Add", {x, to.constant({outputs}, centres)});
  x = to.add("Max", {x, to.constant({outputs}, shape.spaces.action_low)});
  return to.add("Min", {x, to.constant({outputs}, shape.spaces.action_high)});
}

}  // namespace

messages::result<std::string, std::string> to_onnx(const trained_model& model,
                                                   const std::string& site) {
  constexpr std::size_t parameters_max = 500'000'000;  // a file of Protocol Buffers has 2 GB
  if (model.parameters.size() > parameters_max) {
    return messages::failure{
        std::string("the model is too large for a file of ONNX: at most 500 million parameters")};
  }
  const auto factors = choose_factors(model.units, model.schema, site);
  if (!factors) return messages::failure{factors.error()};
  if (const auto why = why_numbers_need_mapping(model, site)) return messages::failure{*why};
  const auto units = factors_by_input(*factors, model.schema);
  if (!units) return messages::failure{units.error()};
  const float* const w = model.parameters.values().data();
  const auto* network = dynamic_cast<const optimizers::network*>(model.network.get());
  const bool text = network != nullptr && network->reads_text();
  onnx_graph to;
  const onnx_graph::port input{"inputs", {-1, onnx_size(model.network->features())}, text};
  std::string x = text ? input.name : scaled(model, *units, input.name, to);
  sizes shape{-1};
  if (network != nullptr) {
    const auto& in = network->inputs();
    if (!text) {
      const sizes picture{-1, onnx_size(in.height), onnx_size(in.width), onnx_size(in.channels)};
      x = to.add("Reshape", {x, to.constant(picture)});
    }
    try {
      x = add_layer(network->layers(), in, x, w, to);
    } catch (const std::invalid_argument& why) {
      return messages::failure{std::string(why.what())};
    }
    const auto out = network->layers().outputs();
    if (text) shape.push_back(onnx_size(out.pixels()));
    shape.push_back(onnx_size(text ? out.channels : out.size()));
    x = to.add("Reshape", {x, to.constant(shape)});
  } else if (const auto* net = dynamic_cast<const mlp*>(model.network.get())) {
    x = of_mlp(*net, x, w, to);
    shape.push_back(onnx_size(net->layout().back().shape.front()));
  } else if (const auto* acting = dynamic_cast<const policy*>(model.network.get())) {
    x = of_policy(*acting, x, w, to);
    shape.push_back(onnx_size(acting->shape().outputs()));
  } else if (const auto* own = dynamic_cast<const onnx_form*>(&without_predictor(*model.network))) {
    x = own->add_nodes(to, x, model.parameters.values());
    shape.push_back(onnx_size(std::max<std::size_t>(1, model.schema.classes.size())));
  } else {
    return messages::failure{
        std::string("this model has no form in ONNX; a program's own model gets one by deriving "
                    "from onnx_form")};
  }
  auto notes = onnx_notes(model, text, *units);
  if (!site.empty()) notes["site"] = site;
  if (model.schema.classes.empty()) {
    const auto& unit = model.schema.target;
    x = to.add("Add", {to.add("Div", {x, to.constant(unit.factor)}), to.constant(unit.offset)});
    return with_onnx_hash(to.file(input, x, {"value", shape}, notes));
  }
  x = to.add("Softmax", {x}, {{"axis", std::int64_t{-1}}});
  return with_onnx_hash(to.file(input, x, {"probabilities", shape}, notes));
}

}  // namespace starling::optimizers
