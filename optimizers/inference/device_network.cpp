#include "optimizers/inference/device_network.hpp"

#include <algorithm>
#include <cmath>
#include <format>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers {

device_network::device_network(std::shared_ptr<const model> plain, std::size_t piece_bytes)
    : forwarding_model(plain), plain_(std::move(plain)) {
  if (const auto described = plain_->describe()) {
    loss_ = described->loss;
    places_ = described->places;
    outputs_ = described->outputs;
  }
  STARLING_ASSERT(outputs_ > 0 && dynamic_cast<const predictor*>(plain_.get()) != nullptr,
                  "the model has no description, or makes no predictions");
  const std::size_t example_bytes = (plain_->features() + (places_ * outputs_)) * sizeof(float);
  piece_examples_ = std::max<std::size_t>(1, piece_bytes / example_bytes);
}

void device_network::visit_outputs(std::span<const float> parameters, const batch& examples,
                                   place_choice places,
                                   const std::function<void(std::span<float>)>& take) const {
  const std::size_t stride = places == place_choice::all ? 1 : places_;
  for (std::size_t first = 0; first < examples.size(); first += piece_examples_) {
    const batch piece = examples.slice(first, std::min(piece_examples_, examples.size() - first));
    auto outputs = outputs_of_piece(parameters, piece.inputs);
    for (std::size_t place = stride - 1; place < piece.size() * places_; place += stride) {
      take(std::span(outputs).subspan(place * outputs_, outputs_));
    }
  }
}

std::vector<float> device_network::answers_at(std::span<const float> parameters,
                                              const batch& examples, place_choice places) const {
  std::vector<float> answers;
  visit_outputs(parameters, examples, places, [&](std::span<float> one) {
    const auto largest = std::ranges::max_element(one) - one.begin();
    answers.push_back(loss_ == loss_kind::squared ? one.front() : static_cast<float>(largest));
  });
  return answers;
}

std::vector<float> device_network::predict(std::span<const float> parameters,
                                           const batch& examples) const {
  return answers_at(parameters, examples, place_choice::last);
}

std::vector<float> device_network::predict_all_targets(std::span<const float> parameters,
                                                       const batch& examples) const {
  return answers_at(parameters, examples, place_choice::all);
}

std::vector<float> device_network::probabilities(std::span<const float> parameters,
                                                 const batch& examples) const {
  std::vector<float> all;
  if (loss_ == loss_kind::squared) return all;
  visit_outputs(parameters, examples, place_choice::last, [&](std::span<float> one) {
    turn_into_probabilities(one);
    all.append_range(one);
  });
  return all;
}

evaluation device_network::evaluate(std::span<const float> parameters,
                                    const batch& examples) const {
  if (examples.size() == 0) return plain_->evaluate(parameters, examples);
  evaluation mean{.loss = 0, .accuracy = 0};
  for (std::size_t first = 0; first < examples.size(); first += piece_examples_) {
    const batch piece = examples.slice(first, std::min(piece_examples_, examples.size() - first));
    const evaluation found = evaluate_piece(parameters, piece);
    const double share = static_cast<double>(piece.size()) / static_cast<double>(examples.size());
    mean.loss += share * found.loss;
    mean.accuracy += share * found.accuracy;
  }
  return mean;
}

std::vector<float> device_network::next(std::span<const float> parameters,
                                        std::span<const float> tokens) const {
  STARLING_ASSERT(!tokens.empty() && places_ == features(), "there is no text to continue");
  tokens = tokens.last(std::min(tokens.size(), places_));
  std::vector<float> context(tokens.begin(), tokens.end());
  context.resize(places_);  // no place sees the later ones
  auto outputs = outputs_of_piece(parameters, context);
  const auto last = std::span(outputs).subspan((tokens.size() - 1) * outputs_, outputs_);
  turn_into_probabilities(last);
  return {last.begin(), last.end()};
}

std::optional<std::string> device_network::difference_from_processor(
    std::span<const float> parameters, std::span<const float> inputs,
    std::span<const float> outputs) const {
  const float no_target = 0;
  const batch example{inputs.first(features()), {&no_target, 1}};
  const bool has_classes = loss_ == loss_kind::cross_entropy;
  const auto wanted = has_classes ? forwarding_model::probabilities(parameters, example)
                                  : forwarding_model::predict(parameters, example);
  const auto last = outputs.subspan((places_ - 1) * outputs_, outputs_);
  std::vector<float> found(last.begin(), last.end());
  if (has_classes) turn_into_probabilities(found);
  STARLING_ASSERT(wanted.size() == found.size(), "the description has other outputs");
  for (std::size_t i = 0; i < found.size(); ++i) {
    // Where the processor overflows, there is nothing to compare but that the device does too.
    if (!std::isfinite(wanted[i]) && !std::isfinite(found[i])) continue;
    // A probability's relative error is its output's absolute one, and outputs may exceed 100.
    const float allowed =
        has_classes ? (1e-2F * wanted[i]) + 1e-6F : 1e-3F * std::max(1.0F, std::abs(wanted[i]));
    if (std::isfinite(wanted[i]) && std::abs(found[i] - wanted[i]) <= allowed) continue;
    return std::format("{} is {:.7g} on the device, and {:.7g} on the processor",
                       has_classes ? "a probability" : "a prediction", found[i], wanted[i]);
  }
  return std::nullopt;
}

}  // namespace starling::optimizers
