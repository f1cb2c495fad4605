#include "optimizers/split/decoder_blocks.hpp"

#include <algorithm>

#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::optimizers {
namespace {

bool begins_block(const layer& one) {
  const auto* branch = dynamic_cast<const residual*>(&one);
  for (std::size_t i = 0; branch != nullptr && i < branch->body().size(); ++i) {
    if (dynamic_cast<const attention*>(&branch->body().at(i)) != nullptr) return true;
  }
  return false;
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
  const auto* tied = dynamic_cast<const tied_embedding*>(&whole->layers().at(0));
  is_tied = tied != nullptr;
  const layer& first = is_tied ? tied->words() : whole->layers().at(0);
  const chain& body = is_tied ? tied->body() : whole->layers();
  require_to_cut(dynamic_cast<const optimizers::embedding*>(&first) != nullptr &&
                     (!is_tied || whole->layers().size() == 1),
                 other_model);
  embedding.add(first);
  length = first.outputs().width;
  width = first.outputs().channels;
  vocabulary = whole->layers().outputs().channels;

  auto end = body.size();
  while (end > 0 && dynamic_cast<const residual*>(&body.at(end - 1)) == nullptr) --end;
  blocks.emplace_back(embedding.dimension());
  const auto next_offset = [this] { return blocks.back().offset() + blocks.back().dimension(); };
  bool has_attention = false;
  for (std::size_t i = is_tied ? 0 : 1; i < end; ++i) {
    if (begins_block(body.at(i)) && std::exchange(has_attention, true))
      blocks.emplace_back(next_offset());
    require_to_cut(body.at(i).outputs() == first.outputs(),
                   "the blocks of a split model must all have the embedding's width");
    blocks.back().add(body.at(i));
  }
  require_to_cut(has_attention && end < body.size(), other_model);
  output = layer_run(next_offset());
  for (auto i = end; i < body.size(); ++i) output.add(body.at(i));
}

}  // namespace starling::optimizers
