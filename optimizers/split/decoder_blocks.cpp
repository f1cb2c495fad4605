#include "optimizers/split/decoder_blocks.hpp"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "optimizers/core/layers/layer_description.hpp"

namespace starling::optimizers {
namespace {

/// What a layer means for the places at which a decoder is cut.
enum class cut_role : std::uint8_t { embedding, attention, attention_branch, other_branch, none };

cut_role cut_role_of(const layer_kind::chain::part& one);

struct cut_roles {
  cut_role operator()(const layer_kind::embedding& /*one*/) const { return cut_role::embedding; }
  cut_role operator()(const layer_kind::attention& /*one*/) const { return cut_role::attention; }
  cut_role operator()(const layer_kind::residual& branch) const {
    return std::ranges::contains(branch.body.parts, cut_role::attention, cut_role_of)
               ? cut_role::attention_branch
               : cut_role::other_branch;
  }
  template <layer_kind::one_of<
      layer_kind::opaque, layer_kind::dense, layer_kind::dropout, layer_kind::relu,
      layer_kind::gelu, layer_kind::silu, layer_kind::tanh, layer_kind::convolution,
      layer_kind::max_pooling, layer_kind::mean_pooling, layer_kind::group_norm,
      layer_kind::batch_norm, layer_kind::planes, layer_kind::hashing_embedder, layer_kind::linear,
      layer_kind::low_rank, layer_kind::layer_norm, layer_kind::graph_attention,
      layer_kind::graph_pooling, layer_kind::graph_vertices, layer_kind::action_table,
      layer_kind::chain, layer_kind::tied_embedding>
                Kind>
  cut_role operator()(const Kind& /*other*/) const {
    return cut_role::none;
  }
};

cut_role cut_role_of(const layer_kind::chain::part& one) {
  return std::visit(cut_roles{}, one.description.kind);
}

bool is_residual_branch(const layer_kind::chain::part& one) {
  const auto role = cut_role_of(one);
  return role == cut_role::attention_branch || role == cut_role::other_branch;
}

void require_to_cut(bool holds, const char* why) {
  if (!holds) throw std::invalid_argument(why);
}

}  // namespace

void layer_run::add(const layer& next) {
  layers_.push_back({&next, dimension_, kept_, kept_ + next.outputs().size()});
  dimension_ += next.dimension();
  kept_ += next.outputs().size() + next.kept();
}

double layer_run::flops() const {
  double all = 0;
  for (const auto& one : layers_) all += one.what->flops();
  return all;
}

void layer_run::initialise(std::span<float> parameters, messages::random_source& random) const {
  for (const auto& one : layers_)
    one.what->initialise(parameters.subspan(one.parameters, one.what->dimension()), random);
}

layer::step layer_run::step_of(std::size_t i, const layer::step& s) const {
  auto own = s;
  own.parameters += layers_[i].parameters;
  if (i > 0) own.inputs = s.kept + layers_[i - 1].outputs * s.examples;
  own.outputs = s.kept + layers_[i].outputs * s.examples;
  own.kept = s.kept + layers_[i].kept * s.examples;
  if (s.seed != 0) own.seed = messages::substream(s.seed, "layer", offset_, i) | 1U;
  return own;
}

float* layer_run::forward(const layer::step& s) const {
  const arena::scope until_return(*s.scratch);
  for (std::size_t i = 0; i < layers_.size(); ++i) layers_[i].what->forward(step_of(i, s));
  return s.kept + layers_.back().outputs * s.examples;
}

void layer_run::backward(const layer::step& s, const layer::step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const float* above = d.output_deltas;
  for (auto i = layers_.size(); i-- > 0;) {
    float* const below = i == 0
                             ? d.input_deltas
                             : s.scratch->take(layers_[i - 1].what->outputs().size() * s.examples);
    layers_[i].what->backward(step_of(i, s), {above, below, d.gradient + layers_[i].parameters});
    above = below;
  }
}

decoder_blocks::decoder_blocks(const std::shared_ptr<const model>& learned)
    : whole(std::dynamic_pointer_cast<const network>(learned)) {
  constexpr auto other_model =
      "only a transformer for texts can be split (accepted: transformer-tiny, gpt-small, "
      "gpt-medium, gpt-large, pretrained, or a network of an embedding, residual blocks with "
      "attention, and a last layer)";
  require_to_cut(whole && whole->reads_text(), other_model);
  require_to_cut(
      std::ranges::none_of(whole->layout(), &parameter_block::observed),
      "a split model cannot have batch normalisation, whose statistics need the whole batch");
  const auto all = std::get<layer_kind::chain>(whole->layers().describe().kind).parts;
  const auto* tied = std::get_if<layer_kind::tied_embedding>(&all.front().description.kind);
  is_tied = tied != nullptr;
  const layer& first = is_tied ? *tied->words_source : *all.front().source;
  const auto& body = is_tied ? tied->body.parts : all;
  require_to_cut(is_tied ? all.size() == 1 : cut_role_of(all.front()) == cut_role::embedding,
                 other_model);
  embedding.add(first);
  length = first.outputs().width;
  width = first.outputs().channels;
  vocabulary = whole->layers().outputs().channels;

  auto end = body.size();
  while (end > 0 && !is_residual_branch(body[end - 1])) --end;
  blocks.emplace_back(embedding.dimension());
  const auto next_offset = [this] { return blocks.back().offset() + blocks.back().dimension(); };
  bool has_attention = false;
  for (std::size_t i = is_tied ? 0 : 1; i < end; ++i) {
    if (cut_role_of(body[i]) == cut_role::attention_branch && std::exchange(has_attention, true))
      blocks.emplace_back(next_offset());
    require_to_cut(body[i].source->outputs() == first.outputs(),
                   "the blocks of a split model must all have the embedding's width");
    blocks.back().add(*body[i].source);
  }
  require_to_cut(has_attention && end < body.size(), other_model);
  output = layer_run(next_offset());
  for (auto i = end; i < body.size(); ++i) output.add(*body[i].source);
}

}  // namespace starling::optimizers
