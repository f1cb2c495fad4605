#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/predictor.hpp"

namespace starling::optimizers {

/// A model of which only some blocks are learned, and travel: all others are held here, once for
/// all nodes of a process.
///
/// Paper: Houlsby et al., "Parameter-efficient transfer learning for NLP", ICML 2019.
class partial_model final : public model, public predictor {
 public:
  enum class selection : unsigned char { named, all_but_named };
  /// `trainable`: parts of blocks' names; `start` (d of the whole) has what the others hold.
  partial_model(std::shared_ptr<const model> whole, const std::vector<std::string>& trainable,
                messages::tensor start, selection which = selection::named);

  /// The first of `trainable` that no block of a model has in its name; none where all are there.
  static std::optional<std::string> unknown(const model& whole,
                                            const std::vector<std::string>& trainable);

  /// Between the parameters of this model and those of the whole.
  [[nodiscard]] messages::tensor part_of(const messages::tensor& whole) const;
  [[nodiscard]] messages::tensor whole_of(const messages::tensor& part) const {
    return with_part(start_, part);
  }
  /// The same where the other blocks are as in `whole`.
  [[nodiscard]] messages::tensor with_part(messages::tensor whole,
                                           const messages::tensor& part) const;
  [[nodiscard]] const model& whole() const { return *whole_; }

  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] std::size_t features() const override { return whole_->features(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override;
  [[nodiscard]] bool add_clipped(std::span<const float> parameters, const batch& examples,
                                 const clipping& how, std::span<float> sum) const override;
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override;
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::optional<model_description> describe() const override;
  /// Nothing where the whole cannot say it.
  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override;
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override;
  [[nodiscard]] std::vector<float> predict_all_targets(std::span<const float> parameters,
                                                       const batch& examples) const override;
  [[nodiscard]] std::size_t targets_per_example() const override {
    return answers_ == nullptr ? 1 : answers_->targets_per_example();
  }

 private:
  struct piece {
    std::size_t in_whole = 0;
    std::size_t in_part = 0;
    std::size_t size = 0;
  };
  void gather(std::span<const float> whole, std::span<float> part) const;
  class completed;

  std::shared_ptr<const model> whole_;
  const predictor* answers_;  ///< The same object; null where it cannot say.
  messages::tensor start_;
  std::vector<piece> pieces_;
  std::size_t dimension_ = 0;
};

}  // namespace starling::optimizers
