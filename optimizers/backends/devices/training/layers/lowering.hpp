#pragma once

// A layer is lowered by one function, which adds its forward launches and returns a function that
// adds those of the way back. README.md of training/ says how to add one.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <vector>

#include "optimizers/backends/devices/training/plan/plan_builder.hpp"

namespace starling::optimizers::devices {

/// What flows between two layers, forward or back: one example after the other, in an array of its
/// own. No launch changes it once it is written.
struct flow {
  place at;
  std::size_t width = 0;      ///< Numbers of one example.
  bool needs_deltas = false;  ///< Forward: something that it depends on is learned.
  /// The product or `extensible_call` that writes it, if nobody else needs it as it is. Its only
  /// reader may then extend that epilogue instead of adding a launch.
  std::optional<std::size_t> producer{};

  /// The same for one of several readers.
  [[nodiscard]] flow shared() const {
    return {.at = at, .width = width, .needs_deltas = needs_deltas};
  }
};

struct lowered_layer {
  flow outputs;
  /// Is called only if `outputs.needs_deltas`. It takes the deltas of the outputs, and returns
  /// those of the inputs if these need any.
  std::function<flow(const flow&)> backward;
};

/// Where a layer is in its model.
struct layer_site {
  std::size_t parameters = 0;         ///< The offset of its first.
  std::vector<std::uint32_t> path{};  ///< Its position in each chain around it, from the outermost.
  const layer* source = nullptr;
};

/// Its text names the layer.
struct unsupported_layer : std::runtime_error {
  using runtime_error::runtime_error;
};

/// A new array with `width` numbers for each example.
[[nodiscard]] inline flow new_flow(plan_builder& b, std::size_t width, bool needs_deltas = false) {
  return {.at = b.array(b.examples() * width), .width = width, .needs_deltas = needs_deltas};
}

/// Adds a product that writes a new flow.
[[nodiscard]] flow flow_of(plan_builder& b, product p, std::size_t width,
                           bool needs_deltas = false);
/// The same for a call whose epilogue is still empty.
[[nodiscard]] flow flow_of(plan_builder& b, extensible_call call, std::size_t width,
                           bool needs_deltas = false);
/// `earlier` must have been written before `later`, whose product may take over the addition.
[[nodiscard]] flow sum_of(plan_builder& b, const flow& later, const flow& earlier);
/// One or more layers as one, each of which has read the outputs of the one before.
[[nodiscard]] lowered_layer in_sequence(std::vector<lowered_layer> parts);
/// The sum of two layers that have both read `inputs`.
[[nodiscard]] lowered_layer side_by_side(plan_builder& b, const lowered_layer& later,
                                         const lowered_layer& earlier, const flow& inputs);
/// Adds an entry of elementwise.cl, whose arguments begin with the width, `from` and `to`.
void add_elementwise(plan_builder& b, kernel_call call, const flow& from, place to);

// stacks.cpp
lowered_layer lower(plan_builder& b, const layer_kind::chain& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::residual& kind, const flow& inputs,
                    const layer_site& site);

// affine.cpp
lowered_layer lower(plan_builder& b, const layer_kind::dense& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::linear& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::low_rank& kind, const flow& inputs,
                    const layer_site& site);

// embedding.cpp
lowered_layer lower(plan_builder& b, const layer_kind::embedding& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::tied_embedding& kind, const flow& inputs,
                    const layer_site& site);

// attention.cpp
lowered_layer lower(plan_builder& b, const layer_kind::attention& kind, const flow& inputs,
                    const layer_site& site);

// layer_norm.cpp
lowered_layer lower(plan_builder& b, const layer_kind::layer_norm& kind, const flow& inputs,
                    const layer_site& site);

// convolution.cpp
lowered_layer lower(plan_builder& b, const layer_kind::convolution& kind, const flow& inputs,
                    const layer_site& site);

// pooling.cpp
lowered_layer lower(plan_builder& b, const layer_kind::max_pooling& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::mean_pooling& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::planes& kind, const flow& inputs,
                    const layer_site& site);

// picture_norm.cpp
lowered_layer lower(plan_builder& b, const layer_kind::group_norm& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::batch_norm& kind, const flow& inputs,
                    const layer_site& site);

// elementwise.cpp
lowered_layer lower(plan_builder& b, const layer_kind::relu& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::tanh& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::gelu& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::silu& kind, const flow& inputs,
                    const layer_site& site);
lowered_layer lower(plan_builder& b, const layer_kind::dropout& kind, const flow& inputs,
                    const layer_site& site);

}  // namespace starling::optimizers::devices
