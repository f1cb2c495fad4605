#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/time.hpp"
#include "optimizers/core/layers/parameter_block.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// What one stage holds. Stage 0 has the model's ends, that is its embedding and its output layer,
/// and its last blocks.
struct model_part {
  std::size_t first_block = 0;
  std::size_t blocks = 0;
  bool has_ends = false;
};

struct micro_batch {
  std::uint64_t number = 0;  ///< Within its step.
  std::size_t examples = 0;
  std::uint64_t seed = 0;  ///< For dropout; 0 while evaluating.
  // Only at stage 0.
  std::span<const std::uint32_t> rows{};       ///< Among its training or held-out examples.
  float share = 1;                             ///< Of the step's examples.
  std::span<const std::uint32_t> step_rows{};  ///< All of its step, in training.
  bool generates = false;  ///< Its one example is the text so far, and `loss` adds a token to that.
};

struct text_request {
  std::string prompt;
  std::size_t tokens = 1;  ///< At most.
  double temperature = 1;
  std::uint64_t seed = 0;
};

/// The computations of one stage, with its optimizer. Activations and their gradients have the
/// shape examples × `model_profile::activations`. One thread calls it at a time.
class stage_model {
 public:
  struct loss_and_gradient {
    evaluation figures;
    messages::tensor gradient;       ///< Empty while evaluating.
    std::optional<double> weight{};  ///< Of the figures, such as the targets; none: the examples.
  };

  virtual ~stage_model() = default;

  /// Forgets the optimizer's state, and returns the trained parameters as the run begins with them.
  virtual messages::tensor reset() = 0;

  /// Begins a pass from these parameters: a round's training, or an evaluation.
  virtual void begin(messages::round_number round, bool evaluates,
                     const messages::tensor& parameters) = 0;
  /// Stage 0 gets no inputs, and embeds its rows.
  virtual messages::tensor forward(const micro_batch& which, const messages::tensor& inputs) = 0;
  /// Only at stage 0: through its blocks and the output layer, and back again.
  virtual loss_and_gradient loss(const micro_batch& which, const messages::tensor& inputs) = 0;
  /// The way back of `forward`, in the same order. Stage 0 returns nothing.
  virtual messages::tensor backward(const micro_batch& which, const messages::tensor& gradient) = 0;
  /// Adds its gradient's squares tensor by tensor, the ends last, so the cut does not change the
  /// sum.
  virtual double add_squares(double so_far) = 0;
  /// One optimizer step along `factor` times the gradient, which it then clears.
  virtual void step(float factor) = 0;
  /// Ends a pass, also one that is given up. After training, returns the parameters.
  virtual messages::tensor end() = 0;

  /// Only at stage 0, in an evaluation. It goes on until the text is complete.
  virtual void begin_text(const text_request& /*request*/) {}
  [[nodiscard]] virtual bool needs_token() const { return false; }
  /// With the prompt.
  virtual std::string text() { return {}; }

  // A stage may keep its parameters outside this process's memory. What its other calls take and
  // return as parameters is then one number, which stands for them.

  /// Passes on so many of them, in pieces.
  virtual void visit(const messages::tensor& trained, std::size_t first, std::size_t count,
                     const std::function<void(std::span<const float>)>& use) const {
    use(trained.values().subspan(first, count));
  }
  /// Returns what stands for these values.
  virtual messages::tensor keep(messages::tensor values) { return values; }
  /// Nobody will ask for those of earlier rounds. Any thread may call it.
  virtual void forget_before(messages::round_number /*round*/) {}

  /// How many parameters each unit trains: its blocks in order, and then the ends.
  [[nodiscard]] virtual std::vector<std::size_t> units() const = 0;
  /// Saves or restores the optimizer's state of one unit.
  virtual void exchange(std::size_t unit, state& saved) = 0;

  /// The tensors to save, and their numbers for these trained parameters. Any thread may call both.
  [[nodiscard]] virtual std::vector<parameter_block> layout() const = 0;
  [[nodiscard]] virtual messages::tensor with_frozen(messages::tensor trained) const {
    return trained;
  }

  /// On virtual time: how long the calls since the last one are to have taken.
  virtual messages::duration take_simulated_time() { return {}; }
};

}  // namespace starling::optimizers
