#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// Calls part(0) … part(count - 1), each once, on any thread, and returns when all have returned.
using side_by_side =
    std::function<void(std::size_t count, const std::function<void(std::size_t)>& part)>;

/// A model as one learner's steps see it: its gradient is added up over micro-batches and is no
/// longer than asked for, and what is observed follows what batches show.
///
/// The gradient is the same however many threads there are.
/// Memory: at most 32 MiB, or else the gradient of one layer for each thread.
/// Thread safety: none; one node calls it.
class stepping_model final : public model {
 public:
  struct options {
    std::size_t micro_batches = 1;
    float clip = 0;          ///< The longest gradient, in the L2 norm; 0: any.
    side_by_side threads{};  ///< None: one micro-batch after the other.
  };
  stepping_model(std::shared_ptr<const model> whole, options o);

  /// Whether a model's own gradient would do.
  [[nodiscard]] bool plain() const {
    return o_.micro_batches == 1 && o_.clip == 0 && observed_.empty();
  }
  /// Puts in their places what the last gradient has shown of the observed parameters: each goes a
  /// tenth of the way there.
  void follow(std::span<float> parameters) const;

  [[nodiscard]] std::size_t dimension() const override { return whole_->dimension(); }
  [[nodiscard]] std::size_t features() const override { return whole_->features(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override {
    whole_->initialise(parameters, random);
  }
  /// That of observed parameters is 0.
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override;
  double descend(std::span<float> parameters, const batch& examples,
                 float learning_rate) const override;
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    return whole_->evaluate(parameters, examples);
  }
  [[nodiscard]] std::vector<parameter_block> layout() const override { return whole_->layout(); }

 private:
  struct range {
    std::size_t first = 0;
    std::size_t count = 0;
  };
  /// Is called, on any thread, for each range of the gradient as soon as that is complete.
  using range_action = std::function<void(range)>;
  double accumulate(std::span<const float> parameters, const batch& examples,
                    std::span<float> gradient, const range_action& then) const;

  std::shared_ptr<const model> whole_;
  options o_;
  std::vector<range> observed_;
  mutable std::vector<float> seen_;  ///< What the observed parameters become, one after the other.
};

}  // namespace starling::optimizers
