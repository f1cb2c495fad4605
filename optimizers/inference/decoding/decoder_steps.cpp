#include "optimizers/inference/decoding/decoder_steps.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/networks/layers/picture/batch_norm.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "optimizers/networks/layers/text/layer_norm.hpp"
#include "optimizers/networks/layers/text/silu.hpp"

namespace starling::optimizers {

namespace {

using step_list = std::vector<decoder_step::any>;

/// None unless the convolution equals a `linear`.
std::optional<decoder_step::affine> affine_step(const layer_kind::convolution& one,
                                                std::size_t offset) {
  if (one.kernel != 1 || one.stride != 1 || one.groups != 1) return std::nullopt;
  return decoder_step::affine{offset, one.inputs.channels, one.filters};
}

/// Appends the steps of a layer whose parameters begin at `offset`. Each call returns false for a
/// layer that cannot be computed one position at a time.
struct step_appender {
  std::size_t offset;
  step_list& steps;

  [[nodiscard]] bool add_all(const layer_kind::chain& all) const {
    return std::ranges::all_of(all.parts, [this](const layer_kind::chain::part& one) {
      return std::visit(step_appender{offset + one.offset, steps}, one.description.kind);
    });
  }
  [[nodiscard]] bool add(decoder_step::any step) const {
    steps.push_back(std::move(step));
    return true;
  }
  /// The same layer for one position.
  template <class Layer>
  [[nodiscard]] bool add_pointwise(const layer_shape& inputs) const {
    return add(decoder_step::pointwise{
        offset, std::make_shared<const Layer>(layer_shape{1, 1, inputs.channels})});
  }

  bool operator()(const layer_kind::residual& block) const {
    decoder_step::end_residual end;
    if (block.shortcut) {
      end.shortcut = affine_step(*block.shortcut, offset + block.shortcut_offset);
      if (!end.shortcut) return false;
    }
    return add(decoder_step::begin_residual{}) && add_all(block.body) && add(end);
  }
  bool operator()(const layer_kind::tied_embedding& tied) const {
    const decoder_step::embed table{offset, tied.words.tokens, tied.words.width};
    return add(table) && step_appender{offset + tied.body_offset, steps}.add_all(tied.body) &&
           add(decoder_step::unembed{table});
  }
  bool operator()(const layer_kind::embedding& one) const {
    return add(decoder_step::embed{offset, one.tokens, one.width});
  }
  bool operator()(const layer_kind::attention& one) const {
    const std::size_t width = one.inputs.channels;
    return add(decoder_step::affine{offset, width, 3 * width}) &&
           add(decoder_step::attend{one.heads, width}) &&
           add(decoder_step::affine{offset + (width + 1) * 3 * width, width, width});
  }
  bool operator()(const layer_kind::linear& one) const {
    return add(decoder_step::affine{offset, one.inputs.channels, one.units});
  }
  bool operator()(const layer_kind::low_rank& one) const {
    decoder_step::affine step{offset, one.wide.inputs.channels, one.wide.units};
    step.rank = one.rank;
    return add(step);
  }
  bool operator()(const layer_kind::convolution& one) const {
    const auto step = affine_step(one, offset);
    return step && add(*step);
  }
  bool operator()(const layer_kind::layer_norm& one) const {
    return add_pointwise<layer_norm>(one.inputs);
  }
  bool operator()(const layer_kind::batch_norm& one) const {
    return add_pointwise<batch_norm>(one.inputs);
  }
  bool operator()(const layer_kind::gelu& one) const { return add_pointwise<gelu>(one.inputs); }
  bool operator()(const layer_kind::silu& one) const { return add_pointwise<silu>(one.inputs); }
  bool operator()(const layer_kind::relu& one) const { return add_pointwise<relu>(one.inputs); }
  /// It only acts in training.
  bool operator()(const layer_kind::dropout& /*one*/) const { return true; }
  template <layer_kind::one_of<
      layer_kind::opaque, layer_kind::dense, layer_kind::tanh, layer_kind::max_pooling,
      layer_kind::mean_pooling, layer_kind::group_norm, layer_kind::planes,
      layer_kind::hashing_embedder, layer_kind::graph_attention, layer_kind::graph_pooling,
      layer_kind::graph_vertices, layer_kind::action_table, layer_kind::chain>
                Kind>
  bool operator()(const Kind& /*other*/) const {
    return false;
  }
};

}  // namespace

std::optional<std::vector<decoder_step::any>> decoder_steps(const network& decoder) {
  if (!decoder.reads_text()) return std::nullopt;
  const auto all = std::get<layer_kind::chain>(decoder.layers().describe().kind);
  step_list steps;
  if (!step_appender{0, steps}.add_all(all)) return std::nullopt;
  return steps;
}

}  // namespace starling::optimizers
