#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "optimizers/core/gradient/gradient_learner.hpp"

namespace starling::optimizers {

/// A model whose gradient has `tilt + pull · parameters` added: that of a linear and a proximal
/// term. Observed parameters and the loss that it reports stay as they are. One learner owns it.
class tilted_model final : public model {
 public:
  explicit tilted_model(std::shared_ptr<const model> level) : level_(std::move(level)) {}

  /// Puts a tilted model in the place of the task's.
  static std::shared_ptr<tilted_model> wrap(learning_task& task) {
    auto tilted = std::make_shared<tilted_model>(task.learned);
    task.learned = tilted;
    task.correction = {tilted, &tilted->added_};
    return tilted;
  }

  /// `tilt`: d; empty between rounds, when it takes no memory.
  void set(messages::tensor tilt, float pull = 0) {
    added_ = {std::move(tilt), pull};
    blocks_ = added_.tilt.empty() ? std::vector<parameter_block>() : layout();
  }

  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    const double loss = level_->gradient(parameters, examples, gradient);
    const auto tilt = added_.tilt.values();
    const float pull = added_.pull;
    for (const auto& block : blocks_) {
      const std::size_t end = block.observed ? 0 : block.offset + block.size();
      for (std::size_t i = block.offset; i < end; ++i)
        gradient[i] += tilt[i] + pull * parameters[i];
    }
    return loss;
  }
  [[nodiscard]] std::size_t dimension() const override { return level_->dimension(); }
  [[nodiscard]] std::size_t features() const override { return level_->features(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override {
    level_->initialise(parameters, random);
  }
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    return level_->evaluate(parameters, examples);
  }
  [[nodiscard]] std::vector<parameter_block> layout() const override { return level_->layout(); }

 private:
  std::shared_ptr<const model> level_;
  gradient_correction added_;
  std::vector<parameter_block> blocks_;
};

}  // namespace starling::optimizers
