#pragma once

#include <memory>

#include "optimizers/core/models/loss.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/predictor.hpp"
#include "optimizers/networks/stack/chain.hpp"

namespace starling::optimizers {

/// Any layers, and a loss of what the last one says. Of a text it says at each place what comes
/// next: the loss is the mean over all places, and the answer is that of the last.
///
/// Parameters: layer after layer, as `chain` has them.
/// Memory:     belongs to the calling thread and is reused: per example what the layers say and
///             keep, and twice the widest of them for the way back.
/// Thread safety: one object serves any number of threads.
class network final : public model, public predictor {
 public:
  /// `layers`: the first is made for `inputs`. Squared loss wants one output.
  network(layer_shape inputs, std::vector<std::unique_ptr<const layer>> layers, loss_kind loss,
          activation_storage storage = {});

  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] std::size_t features() const override { return inputs_.size(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override;
  [[nodiscard]] std::optional<double> gradient_in_pieces(std::span<const float> parameters,
                                                         const batch& examples,
                                                         std::span<float> whole,
                                                         const gradient_sink& sink) const override;
  [[nodiscard]] bool add_clipped(std::span<const float> parameters, const batch& examples,
                                 const clipping& how, std::span<float> sum) const override;
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override;
  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override;
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override;
  [[nodiscard]] std::vector<float> predict_all_targets(std::span<const float> parameters,
                                                       const batch& examples) const override;
  [[nodiscard]] std::size_t targets_per_example() const override { return places_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::optional<model_description> describe() const override;

  /// Of a text: how likely each token is to come next. The last places of `tokens` count.
  [[nodiscard]] std::vector<float> next(std::span<const float> parameters,
                                        std::span<const float> tokens) const;
  /// Whether it says what comes next at each place of a text.
  [[nodiscard]] bool reads_text() const { return places_ > 1; }

  [[nodiscard]] const layer_shape& inputs() const { return inputs_; }
  [[nodiscard]] const chain& layers() const { return layers_; }

 private:
  /// What distinguishes a pass for clipping from a plain one.
  struct pass {
    std::uint64_t seed = 1;                        ///< See `layer::step`.
    const std::uint64_t* example_seeds = nullptr;  ///< See `layer::step`.
    example_gradients* per_example = nullptr;      ///< See `layer::step_back`.
    const gradient_sink* sink = nullptr;
  };
  /// Adds the gradient of the mean loss, or records that of each example. Returns the mean loss.
  double backpropagate(std::span<const float> parameters, const batch& examples, const pass& how,
                       std::span<float> gradient) const;
  /// Calls take(outputs, targets) for some examples after the others.
  template <class Take>
  void ask(std::span<const float> parameters, const batch& examples, Take take) const;
  /// The way back in fp16, whose small numbers would vanish: `deltas` are scaled up for it.
  void backward_scaled(const layer::step& s, std::span<float> deltas,
                       std::span<float> gradient) const;
  /// What is to be said at each place.
  void targets_of(const batch& examples, std::vector<float>& to) const;

  layer_shape inputs_;
  chain layers_;
  loss_kind loss_;
  std::size_t dimension_;
  std::size_t places_;   ///< 1: it says one thing of an example.
  std::size_t outputs_;  ///< At each place.
};

}  // namespace starling::optimizers
