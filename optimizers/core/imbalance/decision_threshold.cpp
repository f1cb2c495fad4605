#include "optimizers/core/imbalance/decision_threshold.hpp"

#include <utility>
#include <vector>

#include "optimizers/core/imbalance/forwarding_model.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers {
namespace {

class thresholded_model final : public forwarding_model {
 public:
  thresholded_model(std::shared_ptr<const model> plain, const decision_threshold& threshold)
      : forwarding_model(std::move(plain)), threshold_(threshold) {}

  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override {
    const auto all = probabilities(parameters, examples);
    if (all.empty()) return {};
    const std::size_t classes = all.size() / examples.size();
    std::vector<float> predicted(examples.size());
    for (std::size_t i = 0; i < predicted.size(); ++i) {
      const auto row = std::span(all).subspan(i * classes, classes);
      predicted[i] = static_cast<float>(decide(row, threshold_));
    }
    return predicted;
  }

  [[nodiscard]] bool add_clipped(std::span<const float> parameters, const batch& examples,
                                 const clipping& how, std::span<float> sum) const override {
    return inner().add_clipped(parameters, examples, how, sum);
  }

  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    auto out = forwarding_model::evaluate(parameters, examples);
    const auto predicted = predict(parameters, examples);
    if (predicted.empty()) return out;
    std::size_t right = 0;
    for (std::size_t i = 0; i < predicted.size(); ++i) {
      right += predicted[i] == examples.targets[i] ? 1 : 0;
    }
    out.accuracy = static_cast<double>(right) / static_cast<double>(predicted.size());
    return out;
  }

  [[nodiscard]] std::optional<model_description> describe() const override {
    auto all = inner().describe();
    if (all) all->threshold = threshold_;
    return all;
  }

 private:
  decision_threshold threshold_;
};

}  // namespace

std::size_t decide(std::span<const float> probabilities, const decision_threshold& threshold) {
  if (probabilities[threshold.positive] >= threshold.probability) return threshold.positive;
  std::size_t likeliest = threshold.positive == 0 ? 1 : 0;
  for (std::size_t c = 0; c < probabilities.size(); ++c) {
    if (c != threshold.positive && probabilities[c] > probabilities[likeliest]) likeliest = c;
  }
  return likeliest;
}

std::shared_ptr<const model> with_threshold(std::shared_ptr<const model> plain,
                                            const decision_threshold& threshold) {
  if (threshold.probability == 0) return plain;
  return std::make_shared<const thresholded_model>(std::move(plain), threshold);
}

}  // namespace starling::optimizers
