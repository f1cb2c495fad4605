#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/product_path.hpp"
#include "optimizers/core/layers/arena.hpp"
#include "optimizers/core/layers/gradient_sink.hpp"
#include "optimizers/core/layers/parameter_block.hpp"

namespace starling::optimizers {

/// What one example is between two layers: an image, row by row, the channels of a pixel together;
/// plain numbers are the channels of one pixel, a text is one pixel high.
struct layer_shape {
  std::size_t height = 1;
  std::size_t width = 1;
  std::size_t channels = 1;

  [[nodiscard]] std::size_t pixels() const { return height * width; }
  [[nodiscard]] std::size_t size() const { return pixels() * channels; }
  bool operator==(const layer_shape&) const = default;
};
/// "28 × 28 × 32", or "128" of plain numbers.
std::string to_string(const layer_shape& s);

class example_gradients;
struct layer_description;

/// One part of a network, made for inputs of one shape. It holds no state: parameters belong to the
/// model's owner, and what a step leaves behind for its way back to the caller.
class layer {
 public:
  /// Some examples on their way through; each array holds one example after the other.
  struct step {
    std::size_t examples = 0;
    const float* parameters = nullptr;  ///< Shape: dimension.
    const float* inputs = nullptr;      ///< Shape: examples × inputs.
    float* outputs = nullptr;           ///< Shape: examples × outputs.
    float* kept = nullptr;              ///< Shape: examples × kept; for the way back.
    arena* scratch = nullptr;           ///< For what is needed until the call returns.
    /// Of what is drawn at random while it is learned, the same on the way back; 0: it is not
    /// learned but asked.
    std::uint64_t seed = 0;
    /// Applies to the weights of linear layers, attention and the tied embedding.
    kernels::product_path products = kernels::product_path::float32;
    /// Shape: examples. Not null: an example's random draws follow from `seed` and its own entry
    /// here, and not from its position in the batch.
    const std::uint64_t* example_seeds = nullptr;
  };
  /// The same on its way back: the loss' derivative by the outputs is known.
  struct step_back {
    const float* output_deltas = nullptr;  ///< Shape: examples × outputs.
    /// Shape: examples × inputs; null where nobody needs them. For a layer that works `in_place`
    /// it may be `output_deltas`.
    float* input_deltas = nullptr;
    float* gradient = nullptr;  ///< Shape: dimension; what is found is added.
    /// Not null: each example's gradient is recorded here, with `gradient` as its target, and
    /// nothing is added. Only a layer that `records_examples` receives it.
    example_gradients* per_example = nullptr;
    /// Not null: it gets the gradient, and nothing is added. Only for a layer that `feeds_sink`.
    const gradient_sink* sink = nullptr;
  };

  virtual ~layer() = default;

  /// As a summary names it: "conv 32 3×3".
  [[nodiscard]] virtual std::string name() const = 0;
  /// Its kind and sizes, for code that exports or rewrites a network. A user's layer is opaque.
  [[nodiscard]] virtual layer_description describe() const;
  [[nodiscard]] virtual layer_shape outputs() const = 0;
  /// Its parameters; offsets count from its own first. None unless a layer has some.
  [[nodiscard]] virtual std::vector<parameter_block> layout() const { return {}; }
  /// Numbers per example that it wants back unchanged in `backward`.
  [[nodiscard]] virtual std::size_t kept() const { return 0; }
  /// Whether those are numbers that mixed precision may round, not places or bits.
  [[nodiscard]] virtual bool keeps_numbers() const { return true; }
  /// Multiplications and additions per example, forward.
  [[nodiscard]] virtual double flops() const { return 0; }
  /// Whether inputs and outputs may be one array: its way back needs its outputs alone.
  [[nodiscard]] virtual bool in_place() const { return false; }

  /// Whether `backward` wants its own outputs as they were: whoever comes next leaves them alone.
  [[nodiscard]] virtual bool wants_outputs() const { return false; }

  /// Fills its parameters with a random start.
  virtual void initialise(std::span<float> /*parameters*/,
                          messages::random_source& /*random*/) const {}
  virtual void forward(const step& s) const = 0;
  /// `s` as it was after `forward`; where the next layer works in place, `outputs` are that one's.
  virtual void backward(const step& s, const step_back& d) const = 0;
  /// Whether the layer keeps the examples of a batch apart, and records the gradients of any
  /// parameters in `step_back::per_example`. If not, private training passes one example at a time.
  [[nodiscard]] virtual bool records_examples() const { return false; }
  [[nodiscard]] virtual bool feeds_sink() const { return false; }

  [[nodiscard]] std::size_t dimension() const;
};

/// A layer of this library, which must have a kind of its own in layer_description.hpp.
class builtin_layer : public layer {
 public:
  [[nodiscard]] layer_description describe() const override = 0;
};

/// How a chain holds what its way back needs.
struct activation_storage {
  /// Of n layers it keeps what about √n of them say, and what each whole block says, and computes
  /// the rest again (Chen et al., "Training deep nets with sublinear memory cost", 2016).
  bool recompute = false;
  /// While it learns, what each layer says and keeps is held in 16 bits, and so are the deltas
  /// between layers. With `recompute` only what each says. None: float32.
  std::optional<kernels::half_format> halves{};
  /// How a network multiplies while it trains; evaluation is always in float32.
  kernels::product_path products = kernels::product_path::float32;
};

}  // namespace starling::optimizers
