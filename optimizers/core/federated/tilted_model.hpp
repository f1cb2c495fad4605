#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// A model whose gradient has `tilt + pull · parameters` added: that of a linear and a proximal
/// term. Observed parameters and the loss that it reports stay as they are. One learner owns it.
class tilted_model final : public model {
 public:
  explicit tilted_model(std::shared_ptr<const model> level) : level_(std::move(level)) {}

  /// `tilt`: d; empty between rounds, when it takes no memory.
  void set(messages::tensor tilt, float pull = 0) {
    tilt_ = std::move(tilt);
    pull_ = pull;
    blocks_ = tilt_.empty() ? std::vector<parameter_block>() : layout();
  }

  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    const double loss = level_->gradient(parameters, examples, gradient);
    const auto tilt = tilt_.values();
    const float pull = pull_;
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
  messages::tensor tilt_;
  float pull_ = 0;
  std::vector<parameter_block> blocks_;
};

}  // namespace starling::optimizers
