#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/layers/clipping.hpp"
#include "optimizers/core/layers/gradient_sink.hpp"
#include "optimizers/core/layers/parameter_block.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

struct model_description;

/// Some examples, contiguous.
struct batch {
  std::span<const float> inputs;   ///< Shape: size × features, one example after the other.
  std::span<const float> targets;  ///< Shape: size; see `dataset::targets`.
  /// Shape: classes; multiplies each example's loss in a gradient. Empty: all have 1. Only `mlp`
  /// and `network` receive it; `with_class_weights` serves every other model.
  std::span<const float> class_weights{};
  [[nodiscard]] std::size_t size() const { return targets.size(); }
  /// Returns `count` examples from `first` on. The batch must not be empty.
  [[nodiscard]] batch slice(std::size_t first, std::size_t count) const {
    const std::size_t features = inputs.size() / size();
    return {inputs.subspan(first * features, count * features), targets.subspan(first, count),
            class_weights};
  }
};

/// A parametric function with a loss. Stateless: parameters are one flat vector that others own, so
/// one model object serves all nodes and threads at once.
class model {
 public:
  virtual ~model() = default;

  /// d, the number of parameters.
  [[nodiscard]] virtual std::size_t dimension() const = 0;
  /// Numbers per example that it expects.
  [[nodiscard]] virtual std::size_t features() const = 0;
  /// Fills `parameters` (d) with a random start.
  virtual void initialise(std::span<float> parameters, messages::random_source& random) const = 0;
  /// Mean loss over the batch; overwrites `gradient` (d) with its derivative.
  virtual double gradient(std::span<const float> parameters, const batch& examples,
                          std::span<float> gradient) const = 0;
  /// parameters -= learning_rate * gradient; returns the mean loss before the step. Models override
  /// it where the update can be folded into the product that makes the gradient.
  virtual double descend(std::span<float> parameters, const batch& examples,
                         float learning_rate) const;
  /// The same from other parameters (d), which stay as they are. Models override it to save a copy.
  virtual double descend_from(std::span<const float> from, std::span<float> to,
                              const batch& examples, float learning_rate) const;
  /// Mean loss and accuracy over all examples.
  [[nodiscard]] virtual evaluation evaluate(std::span<const float> parameters,
                                            const batch& examples) const = 0;
  /// The blocks that cover the d parameters, in order; one block unless a model knows better.
  [[nodiscard]] virtual std::vector<parameter_block> layout() const;
  /// For a device. Nothing if only its own methods can compute it, as with a user's model.
  [[nodiscard]] virtual std::optional<model_description> describe() const;
  /// Adds each example's gradient, clipped, to `sum` (d). Returns false, with `sum` unchanged, if
  /// the model has no way of its own: `add_clipped_sum` then takes one example at a time.
  [[nodiscard]] virtual bool add_clipped(std::span<const float> /*parameters*/,
                                         const batch& /*examples*/, const clipping& /*how*/,
                                         std::span<float> /*sum*/) const {
    return false;
  }

  /// As `gradient`, but it goes to `sink` in pieces, which are the same in every call, and `whole`
  /// is not touched. Returns nothing if the model cannot do that.
  [[nodiscard]] virtual std::optional<double> gradient_in_pieces(
      std::span<const float> /*parameters*/, const batch& /*examples*/, std::span<float> /*whole*/,
      const gradient_sink& /*sink*/) const {
    return std::nullopt;
  }
};

}  // namespace starling::optimizers
