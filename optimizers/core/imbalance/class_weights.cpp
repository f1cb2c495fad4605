#include "optimizers/core/imbalance/class_weights.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "optimizers/core/imbalance/forwarding_model.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/model_description.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {
namespace {

/// Hands the weights to a model that applies them in its loss.
class weighted_in_loss final : public forwarding_model {
 public:
  weighted_in_loss(std::shared_ptr<const model> plain, std::vector<float> weights)
      : forwarding_model(std::move(plain)), weights_(std::move(weights)) {}

  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    return forwarding_model::gradient(parameters, weighted(examples), gradient);
  }
  double descend(std::span<float> parameters, const batch& examples,
                 float learning_rate) const override {
    return forwarding_model::descend(parameters, weighted(examples), learning_rate);
  }
  double descend_from(std::span<const float> from, std::span<float> to, const batch& examples,
                      float learning_rate) const override {
    return forwarding_model::descend_from(from, to, weighted(examples), learning_rate);
  }
  [[nodiscard]] bool add_clipped(std::span<const float> parameters, const batch& examples,
                                 const clipping& how, std::span<float> sum) const override {
    return inner().add_clipped(parameters, weighted(examples), how, sum);
  }
  [[nodiscard]] std::optional<model_description> describe() const override {
    auto all = inner().describe();
    if (all) all->class_weights = weights_;
    return all;
  }

 private:
  [[nodiscard]] batch weighted(const batch& examples) const {
    return {examples.inputs, examples.targets, weights_};
  }

  std::vector<float> weights_;
};

/// Works with any model: adds up the gradients of the groups of examples that share a weight.
class weighted_by_group final : public forwarding_model {
 public:
  weighted_by_group(std::shared_ptr<const model> plain, std::vector<float> weights)
      : forwarding_model(std::move(plain)), weights_(std::move(weights)) {}

  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    std::ranges::fill(gradient, 0.0F);
    std::vector<float> part(gradient.size());
    double loss = 0;
    for (const auto& [weight, one] : groups_of(examples)) {
      const float share =
          weight * static_cast<float>(one.targets.size()) / static_cast<float>(examples.size());
      loss += static_cast<double>(share) *
              forwarding_model::gradient(parameters, {one.inputs, one.targets}, part);
      for (std::size_t i = 0; i < part.size(); ++i) gradient[i] += share * part[i];
    }
    return loss;
  }
  double descend(std::span<float> parameters, const batch& examples,
                 float learning_rate) const override {
    return descend_from(parameters, parameters, examples, learning_rate);
  }
  double descend_from(std::span<const float> from, std::span<float> to, const batch& examples,
                      float learning_rate) const override {
    std::vector<float> slope(from.size());
    const double loss = gradient(from, examples, slope);
    for (std::size_t i = 0; i < slope.size(); ++i) to[i] = from[i] - learning_rate * slope[i];
    return loss;
  }
  /// A description weighs each place of a text by its own target, which this does not.
  [[nodiscard]] std::optional<model_description> describe() const override {
    auto all = inner().describe();
    if (!all || all->places > 1 || !all->class_weights.empty()) return std::nullopt;
    all->class_weights = weights_;
    return all;
  }

 private:
  struct group {
    std::vector<float> inputs;
    std::vector<float> targets;
  };

  [[nodiscard]] std::map<float, group> groups_of(const batch& examples) const {
    std::map<float, group> groups;
    for (std::size_t i = 0; i < examples.size(); ++i) {
      auto& one = groups[weights_.at(static_cast<std::size_t>(examples.targets[i]))];
      const auto input = examples.inputs.subspan(i * features(), features());
      one.inputs.insert(one.inputs.end(), input.begin(), input.end());
      one.targets.push_back(examples.targets[i]);
    }
    return groups;
  }

  std::vector<float> weights_;
};

}  // namespace

std::vector<std::uint64_t> count_by_class(const dataset& examples) {
  std::vector<std::uint64_t> counts(examples.classes);
  if (counts.empty()) return counts;
  for (const float label : examples.targets) ++counts.at(static_cast<std::size_t>(label));
  return counts;
}

std::vector<float> balanced_weights(std::span<const std::uint64_t> counts) {
  double examples = 0;
  double classes = 0;
  for (const auto count : counts) {
    examples += static_cast<double>(count);
    classes += count > 0 ? 1 : 0;
  }
  std::vector<float> weights;
  weights.reserve(counts.size());
  for (const auto count : counts) {
    const double weight = count == 0 ? 1 : examples / (classes * static_cast<double>(count));
    weights.push_back(std::min(static_cast<float>(weight), class_weight_max));
  }
  return weights;
}

messages::result<std::shared_ptr<const model>, std::string> with_class_weights(
    std::shared_ptr<const model> plain, std::vector<float> weights) {
  using made = std::shared_ptr<const model>;
  if (dynamic_cast<const mlp*>(plain.get()) != nullptr ||
      (modules().is_network && modules().is_network(*plain))) {
    return made(std::make_shared<const weighted_in_loss>(std::move(plain), std::move(weights)));
  }
  for (const auto& block : plain->layout()) {
    if (!block.observed) continue;
    return messages::failure{"this model keeps batch statistics in '" + block.name +
                             "', which class weights would distort; use evaluation.threshold"};
  }
  return made(std::make_shared<const weighted_by_group>(std::move(plain), std::move(weights)));
}

}  // namespace starling::optimizers
