// `describe` of every layer here. They stand together so that only this file compiles the variant.

#include <utility>
#include <variant>

#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/networks/layers/dense.hpp"
#include "optimizers/networks/layers/dropout.hpp"
#include "optimizers/networks/layers/graph/graph_attention.hpp"
#include "optimizers/networks/layers/graph/graph_pooling.hpp"
#include "optimizers/networks/layers/graph/graph_vertices.hpp"
#include "optimizers/networks/layers/picture/batch_norm.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/picture/group_norm.hpp"
#include "optimizers/networks/layers/picture/planes.hpp"
#include "optimizers/networks/layers/picture/pooling.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/layers/text/embedding.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "optimizers/networks/layers/text/hashing_embedder.hpp"
#include "optimizers/networks/layers/text/layer_norm.hpp"
#include "optimizers/networks/layers/text/linear.hpp"
#include "optimizers/networks/layers/text/low_rank.hpp"
#include "optimizers/networks/layers/text/silu.hpp"
#include "optimizers/networks/stack/chain.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::optimizers {

layer_description dense::describe() const {
  return {layer_kind::dense{.inputs = inputs_, .units = units_}};
}

layer_description dropout::describe() const {
  return {layer_kind::dropout{.inputs = shape_, .share = share_}};
}

layer_description relu::describe() const {
  return {layer_kind::relu{shape_}};
}

layer_description gelu::describe() const {
  return {layer_kind::gelu{shape_}};
}

layer_description silu::describe() const {
  return {layer_kind::silu{shape_}};
}

layer_description convolution::describe() const {
  return {layer_kind::convolution{.inputs = inputs_,
                                  .filters = options_.filters,
                                  .kernel = options_.kernel,
                                  .stride = options_.stride,
                                  .padding = options_.margin(),
                                  .groups = options_.groups}};
}

layer_description max_pooling::describe() const {
  return {layer_kind::max_pooling{.inputs = inputs_, .side = side_}};
}

layer_description mean_pooling::describe() const {
  return {layer_kind::mean_pooling{inputs_}};
}

layer_description group_norm::describe() const {
  return {layer_kind::group_norm{.inputs = shape_, .groups = groups_}};
}

layer_description batch_norm::describe() const {
  return {layer_kind::batch_norm{shape_}};
}

layer_description planes::describe() const {
  return {layer_kind::planes{shape_}};
}

layer_description embedding::describe() const {
  return {layer_kind::embedding{
      .length = length_, .tokens = o_.tokens, .places = places_, .width = o_.width}};
}

layer_description hashing_embedder::describe() const {
  return {layer_kind::hashing_embedder{.length = length_, .width = width_}};
}

layer_description attention::describe() const {
  return {layer_kind::attention{.inputs = shape_, .heads = heads_}};
}

layer_description linear::describe() const {
  return {layer_kind::linear{.inputs = inputs_, .units = units_}};
}

layer_description low_rank::describe() const {
  return {layer_kind::low_rank{.wide = {.inputs = inputs_, .units = units_}, .rank = rank_}};
}

layer_description layer_norm::describe() const {
  return {layer_kind::layer_norm{shape_}};
}

layer_description graph_attention::describe() const {
  return {layer_kind::graph_attention{
      .vertices = n_, .features = features_, .units = o_.units, .heads = o_.heads}};
}

layer_description graph_pooling::describe() const {
  return {layer_kind::graph_pooling{.vertices = n_, .features = row_ - n_}};
}

layer_description graph_vertices::describe() const {
  return {layer_kind::graph_vertices{.vertices = n_, .features = features_}};
}

layer_description chain::describe() const {
  layer_kind::chain all{.parts = {}, .storage = storage_};
  all.parts.reserve(parts_.size());
  for (const auto& one : parts_) {
    all.parts.push_back(
        {.description = one.what->describe(), .source = one.what.get(), .offset = one.parameters});
  }
  return {std::move(all)};
}

layer_description residual::describe() const {
  layer_kind::residual block{.body = std::get<layer_kind::chain>(body_->describe().kind),
                             .shortcut = std::nullopt,
                             .shortcut_offset = body_dimension_};
  if (shortcut_) block.shortcut = std::get<layer_kind::convolution>(shortcut_->describe().kind);
  return {std::move(block)};
}

layer_description tied_embedding::describe() const {
  return {
      layer_kind::tied_embedding{.words = std::get<layer_kind::embedding>(words_.describe().kind),
                                 .words_source = &words_,
                                 .body = std::get<layer_kind::chain>(body_->describe().kind),
                                 .body_offset = words_dimension_}};
}

}  // namespace starling::optimizers
