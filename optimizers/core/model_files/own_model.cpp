#include "optimizers/core/model_files/own_model.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/predictor.hpp"

namespace starling::optimizers {

namespace {

/// The loss of the initial parameters on a fixed example.
double probe_loss(const optimizers::model& model) {
  std::vector<float> inputs(model.features());
  for (std::size_t i = 0; i < inputs.size(); i += 2) inputs[i] = 1;
  const float target = 0;
  const auto parameters = initial_parameters(model, 1);
  return model.evaluate(parameters.values(), {inputs, {&target, 1}}).loss;
}

class loss_predictor final : public optimizers::model, public predictor {
 public:
  loss_predictor(std::shared_ptr<const optimizers::model> classifier, std::size_t classes)
      : classifier_(std::move(classifier)), classes_(classes) {}

  [[nodiscard]] const optimizers::model& classifier() const { return *classifier_; }
  [[nodiscard]] std::size_t dimension() const override { return classifier_->dimension(); }
  [[nodiscard]] std::size_t features() const override { return classifier_->features(); }
  [[nodiscard]] std::vector<parameter_block> layout() const override {
    return classifier_->layout();
  }
  void initialise(std::span<float> parameters, messages::random_source& random) const override {
    classifier_->initialise(parameters, random);
  }
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    return classifier_->gradient(parameters, examples, gradient);
  }
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    return classifier_->evaluate(parameters, examples);
  }

  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override {
    std::vector<float> answers(examples.size());
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const auto inputs = examples.inputs.subspan(i * features(), features());
      std::pair best(true, std::numeric_limits<double>::infinity());
      for (std::size_t c = 0; c < classes_; ++c) {
        const auto label = static_cast<float>(c);
        const auto tried = evaluate(parameters, {inputs, {&label, 1}});
        const std::pair<bool, double> wrong_and_loss(!(tried.accuracy > 0.5), tried.loss);
        if (!(wrong_and_loss < best)) continue;
        best = wrong_and_loss;
        answers[i] = label;
      }
    }
    return answers;
  }

 private:
  std::shared_ptr<const optimizers::model> classifier_;
  std::size_t classes_;
};

}  // namespace

model_metadata notes_on_sizes(const dataset& train) {
  return {{"output", train.classes > 0 ? "softmax" : "linear"},
          {"features", std::to_string(train.features)},
          {"outputs", std::to_string(std::max<std::size_t>(1, train.classes))},
          {"shape", nlohmann::json(train.shape).dump()}};
}

model_metadata notes_on_own_model(const optimizers::model& learned, const std::string& section) {
  using nlohmann::json;
  return {{"own_model", json(section).dump(-1, ' ', true, json::error_handler_t::replace)},
          {"own_model_check", json(probe_loss(learned)).dump()}};
}

bool differs_from_trained(const optimizers::model& rebuilt, const model_metadata& metadata) {
  const auto stored = metadata.find("own_model_check");
  if (stored == metadata.end()) return false;
  const auto loss = nlohmann::json::parse(stored->second, nullptr, false);
  if (!loss.is_number()) return false;
  const auto expected = loss.get<double>();
  return !(std::abs(probe_loss(rebuilt) - expected) <= 1e-3 * std::abs(expected) + 1e-6);
}

std::shared_ptr<const optimizers::model> predicting_by_loss(
    std::shared_ptr<const optimizers::model> classifier, std::size_t classes) {
  return std::make_shared<const loss_predictor>(std::move(classifier), classes);
}

const optimizers::model& without_predictor(const optimizers::model& model) {
  const auto* wrapper = dynamic_cast<const loss_predictor*>(&model);
  return wrapper == nullptr ? model : wrapper->classifier();
}

}  // namespace starling::optimizers
