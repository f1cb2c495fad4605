#pragma once

#include <starling/drift.hpp>

#include "examples/continual/camera.hpp"
#include "optimizers/core/models/mlp.hpp"

namespace continual {

using namespace starling;

constexpr std::size_t window_samples = 20;  ///< The detector sees their mean loss.
constexpr std::size_t round_samples = 500;
constexpr std::size_t training_samples = 10'000;  ///< At the start, and after each alarm.
constexpr double drift_threshold = 2;
constexpr float learning_rate = 0.5F;

/// Trains, then only monitors its loss, and trains again when the loss drifts. A device without
/// labels can do neither, and depends on the swarm's model.
class device final : public optimizers::strategy {
 public:
  /// `on_drift` receives the number of samples that were read until the alarm.
  device(camera source, bool has_labels, std::function<void(std::size_t)> on_drift)
      : camera_(std::move(source)), has_labels_(has_labels), on_drift_(std::move(on_drift)) {}

  optimizers::proposal propose(messages::round_number /*round*/) override {
    // The update's weight is the number of samples that it was trained on: 0 while monitoring.
    optimizers::proposal update{weights_, weights_, {}};
    for (std::size_t read = 0; read < round_samples; read += window_samples) {
      const auto images = camera_.read(window_samples);
      if (!has_labels_) continue;
      const optimizers::batch window{images.inputs, images.targets};
      if (camera_.samples_read() <= train_until_) {
        calibrate(model_.descend(update.parameters.mutate(), window, learning_rate));
        update.samples.value += window_samples;
      } else if (has_drifted(model_.evaluate(update.parameters.values(), window).loss)) {
        train_until_ = camera_.samples_read() + training_samples;
        on_drift_(camera_.samples_read());
      }
    }
    return update;
  }
  void adopt(const messages::combination& aggregate, messages::round_number /*round*/) override {
    weights_ = aggregate.parameters;
  }
  [[nodiscard]] messages::tensor parameters() const override { return weights_; }
  [[nodiscard]] optimizers::evaluation evaluate() const override {
    const auto test = camera_.test_images();
    return model_.evaluate(weights_.values(), {test.inputs, test.targets});
  }

 private:
  bool has_drifted(double loss) { return detector_.changed(loss, drift_threshold); }
  /// A new detector takes its first loss as the normal level. One window is too noisy for that.
  void calibrate(double loss) {
    average_loss_ += 0.05 * (loss - average_loss_);
    detector_ = {};
    has_drifted(average_loss_);
  }

  camera camera_;
  bool has_labels_;
  std::function<void(std::size_t)> on_drift_;
  optimizers::mlp model_{{camera::pixels, 10}, {}, optimizers::loss_kind::cross_entropy};
  messages::tensor weights_{model_.dimension()};
  optimizers::drift_detector detector_;
  double average_loss_ = 0;
  std::size_t train_until_ = training_samples;
};

}  // namespace continual
