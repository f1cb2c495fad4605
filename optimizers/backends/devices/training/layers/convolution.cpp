#include <string>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// The three products of a convolution. convolution.cl explains their indices.
class convolution_products {
 public:
  explicit convolution_products(const layer_kind::convolution& kind)
      : kind_(kind),
        seen_(kind.inputs.channels / kind.groups),
        own_filters_(kind.filters / kind.groups),
        cell_(has_whole_cells() ? kind.stride : 1),
        reach_((cell_ - 1 + kind.padding) / cell_),
        taps_(reach_ + ((kind.kernel - 1 - kind.padding) / cell_) + 1) {
    STARLING_ASSERT(kind.padding < kind.kernel, "a window lies wholly in the padding");
  }

  [[nodiscard]] layer_shape outputs() const {
    const auto windows = [this](std::size_t pixels) {
      return ((pixels + (2 * kind_.padding) - kind_.kernel) / kind_.stride) + 1;
    };
    return {windows(kind_.inputs.height), windows(kind_.inputs.width), kind_.filters};
  }
  [[nodiscard]] std::size_t weight_rows() const { return kind_.kernel * kind_.kernel * seen_; }

  [[nodiscard]] product forward(place inputs, place weights, place bias) const {
    product p = by_filter();
    p.rows = outputs().pixels();
    p.depth = weight_rows();
    p.a = {.at = inputs,
           .index = "window_index(batch,i,k)",
           .is_along_depth = true,
           .has_aligned_runs = seen_ % 4 == 0};
    p.b.at = weights;
    p.bias = bias;
    return p;
  }

  [[nodiscard]] product weight_gradient(place inputs, place deltas) const {
    product p = by_filter();
    p.rows = weight_rows();
    p.depth = outputs().pixels();
    p.grows = product::extent::depth;
    p.a = {.at = inputs, .index = "window_index(batch,k,i)", .has_aligned_runs = seen_ % 4 == 0};
    p.b.at = deltas;
    p.summed = product::factor::b;
    return p;
  }

  [[nodiscard]] product input_deltas(place deltas, place weights) const {
    const auto along_filters = [this](place at, const char* index) {
      return operand{.at = at,
                     .index = index,
                     .is_along_depth = true,
                     .has_aligned_runs = own_filters_ % 4 == 0};
    };
    return {.rows = kind_.inputs.pixels() / (cell_ * cell_),
            .columns = cell_ * cell_ * seen_,
            .depth = taps_ * taps_ * own_filters_,
            .batch = kind_.groups,
            .a = along_filters(deltas, "delta_index(batch,i,k)"),
            .b = along_filters(weights, "tap_weight_index(batch,i,k)"),
            .c_index = "cell_index(batch,row,column)",
            .c_has_aligned_runs = seen_ % 4 == 0,
            .file = "convolution.cl",
            .constants = constants()};
  }

 private:
  /// Cells must cover the picture exactly, and no run of four columns may span two pixels.
  [[nodiscard]] bool has_whole_cells() const {
    return kind_.inputs.height % kind_.stride == 0 && kind_.inputs.width % kind_.stride == 0 &&
           seen_ % 4 == 0;
  }

  /// A product in which B and C have a column for each filter.
  [[nodiscard]] product by_filter() const {
    const bool is_aligned = own_filters_ % 4 == 0;
    return {
        .columns = own_filters_,
        .batch = kind_.groups,
        .a = {},
        .b = {.at = {}, .index = "(k*FILTERS+batch*OWN_FILTERS+i)", .has_aligned_runs = is_aligned},
        .c_index = "(row*FILTERS+batch*OWN_FILTERS+column)",
        .c_has_aligned_runs = is_aligned,
        .bias_stride = own_filters_,
        .file = "convolution.cl",
        .constants = constants()};
  }

  [[nodiscard]] std::map<std::string, std::string> constants() const {
    using std::to_string;
    return {{"HEIGHT", to_string(kind_.inputs.height)},
            {"WIDTH", to_string(kind_.inputs.width)},
            {"CHANNELS", to_string(kind_.inputs.channels)},
            {"OUT_HEIGHT", to_string(outputs().height)},
            {"OUT_WIDTH", to_string(outputs().width)},
            {"FILTERS", to_string(kind_.filters)},
            {"SIDE", to_string(kind_.kernel)},
            {"STRIDE", to_string(kind_.stride)},
            {"PADDING", to_string(kind_.padding)},
            {"GROUPS", to_string(kind_.groups)},
            {"CELL", to_string(cell_)},
            {"REACH", to_string(reach_)},
            {"TAPS", to_string(taps_)}};
  }

  layer_kind::convolution kind_;
  std::size_t seen_;         ///< The channels of one group.
  std::size_t own_filters_;  ///< The filters of one group.
  std::size_t cell_;         ///< The side of the input pixels that are one row on the way back.
  std::size_t reach_;        ///< How far a cell's first tap lies after the cell's own position.
  std::size_t taps_;         ///< In each direction.
};

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::convolution& kind, const flow& inputs,
                    const layer_site& site) {
  const convolution_products products(kind);
  const std::size_t weights = site.parameters;
  const std::size_t bias = weights + (products.weight_rows() * kind.filters);
  const auto backward = [=, &b](const flow& deltas) {
    const product back = products.input_deltas(deltas.at, b.parameter(weights));
    const flow below = inputs.needs_deltas ? flow_of(b, back, inputs.width) : flow{};
    b.add_gradient(products.weight_gradient(inputs.at, deltas.at), weights, bias);
    return below;
  };
  const product forward = products.forward(inputs.at, b.parameter(weights), b.parameter(bias));
  const bool needs_deltas = inputs.needs_deltas || b.learns(weights) || b.learns(bias);
  return {.outputs = flow_of(b, forward, products.outputs().size(), needs_deltas),
          .backward = backward};
}

}  // namespace starling::optimizers::devices
