#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/core/imbalance/forwarding_model.hpp"
#include "optimizers/core/models/loss.hpp"

namespace starling::optimizers {

/// A model whose predictions come from the outputs that a device computes.
class device_network : public forwarding_model {
 public:
  /// `plain` is a `predictor` and has a description. The inputs and outputs of one piece of rows
  /// have at most `piece_bytes`, unless it is one row.
  device_network(std::shared_ptr<const model> plain, std::size_t piece_bytes);

  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override;
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override;
  [[nodiscard]] std::vector<float> predict_all_targets(std::span<const float> parameters,
                                                       const batch& examples) const override;
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override;

  /// As `network::next`. Cost: the whole context.
  [[nodiscard]] std::vector<float> next(std::span<const float> parameters,
                                        std::span<const float> tokens) const;

  /// The same model on the processor.
  [[nodiscard]] const std::shared_ptr<const model>& plain() const { return plain_; }
  [[nodiscard]] virtual std::string device_name() const = 0;

 protected:
  /// Shape: examples × places × outputs.
  [[nodiscard]] virtual std::vector<float> outputs_of_piece(
      std::span<const float> parameters, std::span<const float> inputs) const = 0;
  [[nodiscard]] virtual evaluation evaluate_piece(std::span<const float> parameters,
                                                  const batch& examples) const = 0;

  /// How the first example's `outputs` differ from the processor's, if by more than rounding.
  [[nodiscard]] std::optional<std::string> difference_from_processor(
      std::span<const float> parameters, std::span<const float> inputs,
      std::span<const float> outputs) const;

 private:
  enum class place_choice : unsigned char { last, all };

  /// Calls `take` with the outputs at those places of each example.
  void visit_outputs(std::span<const float> parameters, const batch& examples, place_choice places,
                     const std::function<void(std::span<float>)>& take) const;
  [[nodiscard]] std::vector<float> answers_at(std::span<const float> parameters,
                                              const batch& examples, place_choice places) const;

  std::shared_ptr<const model> plain_;
  loss_kind loss_ = loss_kind::cross_entropy;
  std::size_t places_ = 1;
  std::size_t outputs_ = 0;  ///< At each place.
  std::size_t piece_examples_ = 1;
};

}  // namespace starling::optimizers
