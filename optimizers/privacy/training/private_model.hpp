#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/privacy/noise/gaussian_mechanism.hpp"
#include "optimizers/privacy/training/private_steps.hpp"
#include "optimizers/private_options.hpp"
#include "optimizers/state.hpp"

namespace starling::optimizers {

/// A model whose gradient is one step of DP-SGD on the rows that it holds: a Poisson sample of
/// them, clipped per example, summed, with noise, and divided by the expected batch size.
///
/// It is the only holder of the rows and the key, and returns nothing else that depends on them.
/// Thread safety: none; one node calls it.
class private_model final : public model {
 public:
  struct options {
    private_options privacy;
    std::size_t steps_per_charge = 1;  ///< Steps are paid for in advance, this many at a time.
    std::size_t micro_batches = 1;     ///< The result does not depend on the number of threads.
    side_by_side threads{};
  };
  /// Requires that `check_private_training` accepts the model and the options.
  private_model(std::shared_ptr<const model> plain, shard rows, options o);

  /// Ignores `examples` and returns a loss of 0. Once a charge is denied, the gradient is 0.
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override;

  /// Whether a charge has been denied.
  [[nodiscard]] bool exhausted() const { return steps_.exhausted(); }
  [[nodiscard]] std::uint64_t steps_taken() const { return steps_.taken(); }
  /// With shared noise: moves out the integers of the last gradient.
  [[nodiscard]] std::vector<std::int32_t> take_integers() { return steps_.take_integers(); }
  /// Stores or restores the step counter, which never decreases, so no noise is used twice.
  void exchange(state& s) { steps_.exchange(s); }
  [[nodiscard]] private_steps& steps() { return steps_; }

  [[nodiscard]] std::size_t dimension() const override { return plain_->dimension(); }
  [[nodiscard]] std::size_t features() const override { return plain_->features(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override {
    plain_->initialise(parameters, random);
  }
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    return plain_->evaluate(parameters, examples);
  }
  [[nodiscard]] std::vector<parameter_block> layout() const override { return plain_->layout(); }

 private:
  struct sampled_rows {
    std::span<const std::uint32_t> positions;
    std::span<const std::uint64_t> seeds;  ///< Of dropout, one for each position.
    /// Returns the i-th of `parts` parts of nearly equal size.
    [[nodiscard]] sampled_rows part(std::size_t i, std::size_t parts) const;
  };

  void add_micro_batches(std::span<const float> parameters, const sampled_rows& sample,
                         std::span<float> sum) const;
  void add_rows(std::span<const float> parameters, const sampled_rows& sample,
                std::span<float> sum) const;

  std::shared_ptr<const model> plain_;
  shard rows_;
  options o_;
  mutable private_steps steps_;
};

}  // namespace starling::optimizers
