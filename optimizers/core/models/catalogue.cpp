#include "optimizers/core/models/catalogue.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <variant>
#include <vector>

#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::optimizers {

namespace {

using made = messages::result<std::shared_ptr<const model>, std::string>;
using messages::failure;
using starling::model::activation;

std::string quoted(const dataset& d) {
  return "data set '" + d.name + "'";
}

made make(const starling::model::linear& /*unused*/, const dataset& d) {
  if (d.classes != 0) {
    return failure{"model linear predicts a number, but " + quoted(d) + " has " +
                   std::to_string(d.classes) + " classes; use softmax or mlp"};
  }
  return made(std::make_shared<const mlp>(std::vector{d.features, std::size_t{1}}, activation::relu,
                                          loss_kind::squared));
}

made make(const starling::model::softmax& /*unused*/, const dataset& d) {
  if (d.classes < 2) {
    return failure{"model softmax needs 2 or more classes, but " + quoted(d) + " has " +
                   (d.classes == 0 ? "none (its targets are numbers); use linear or mlp" : "1")};
  }
  return made(std::make_shared<const mlp>(std::vector{d.features, d.classes}, activation::relu,
                                          loss_kind::cross_entropy));
}

std::size_t outputs_for(const dataset& d) {
  return d.classes == 0 ? 1 : d.classes;
}

/// With an output for each number up to the highest label: 27 for labels from 1 to 26, as whoever
/// counts from 0 has them. 0 where classes have other names.
std::size_t outputs_from_zero(const dataset& d) {
  if (d.class_names.empty()) return 0;
  const std::string& last = d.class_names.back();
  std::size_t highest = 0;
  const char* end = last.data() + last.size();
  const bool number = std::from_chars(last.data(), end, highest).ptr == end;
  return number && !last.empty() ? highest + 1 : 0;
}

made make(starling::model::mlp m, const dataset& d) {
  if (m.layers.size() < 2) {
    return failure{"model mlp needs 2 or more layers (inputs and outputs), but " +
                   std::to_string(m.layers.size()) + " are given"};
  }
  if (m.layers.front() == 0) m.layers.front() = d.features;
  if (m.layers.back() == 0) m.layers.back() = outputs_for(d);
  if (std::ranges::count(m.layers, std::size_t{0}) > 0) {
    return failure{std::string("model mlp has a hidden layer of size 0; each needs 1 or more")};
  }
  if (m.layers.front() != d.features) {
    return failure{"model mlp starts with a layer of " + std::to_string(m.layers.front()) +
                   ", but the examples of " + quoted(d) + " have " + std::to_string(d.features) +
                   " features; the first layer must equal them"};
  }
  const std::size_t outputs = outputs_for(d);
  if (m.layers.back() != outputs && m.layers.back() != outputs_from_zero(d)) {
    return failure{"model mlp ends with a layer of " + std::to_string(m.layers.back()) + ", but " +
                   quoted(d) + " has " +
                   (d.classes == 0 ? "one real target" : std::to_string(d.classes) + " classes") +
                   "; the last layer must be " + std::to_string(outputs)};
  }
  return made(
      std::make_shared<const mlp>(m.layers, activation_for(m.hidden, d.classes > 0),
                                  d.classes == 0 ? loss_kind::squared : loss_kind::cross_entropy));
}

}  // namespace

std::optional<std::string> fit_layers(starling::model::options& options, const dataset& train) {
  auto* network = std::get_if<starling::model::mlp>(&options);
  if (network == nullptr || network->layers.size() < 2) return std::nullopt;
  auto& layers = network->layers;
  const auto before = std::pair(layers.front(), layers.back());
  layers.front() = train.features;
  layers.back() = outputs_for(train);
  const auto fits = [](std::size_t said, std::size_t is) { return said == 0 || said == is; };
  if (fits(before.first, layers.front()) && fits(before.second, layers.back())) return std::nullopt;
  std::string text;
  for (const std::size_t units : layers) text += (text.empty() ? "" : ", ") + std::to_string(units);
  return "model.layers: [" + text + "], as " + quoted(train) + " has " +
         std::to_string(train.features) + " inputs and " +
         (train.classes == 0 ? "a number to learn" : std::to_string(train.classes) + " classes");
}

made make_model(const starling::model::options& options, const dataset& train,
                const embedder_factory& embedder) {
  if (train.size() == 0 || train.features == 0) {
    return failure{quoted(train) + " has no examples to learn from"};
  }
  for (std::size_t i = 0; train.classes > 0 && i < train.size(); ++i) {
    const float label = train.targets[i];
    if (label >= 0 && label < static_cast<float>(train.classes)) continue;
    return failure{"example " + std::to_string(i) + " of " + quoted(train) + " has the label " +
                   std::to_string(label) + ", but its " + std::to_string(train.classes) +
                   " classes are 0 to " + std::to_string(train.classes - 1)};
  }
  if (layers_of(options)) return modules().make_network(options, train, embedder);
  return std::visit(
      [&](const auto& o) {
        if constexpr (requires { make(o, train); }) return make(o, train);
        return made(failure{std::string("this model has no layers")});
      },
      options);
}

std::optional<std::string> misfit_of_outputs(std::size_t outputs, const dataset& train) {
  if (outputs == outputs_for(train) || outputs == outputs_from_zero(train)) return std::nullopt;
  return quoted(train) + " wants " + std::to_string(outputs_for(train));
}

}  // namespace starling::optimizers
