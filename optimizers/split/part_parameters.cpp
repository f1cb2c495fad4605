#include "optimizers/split/part_parameters.hpp"

#include <algorithm>

#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/networks/pretrained/gpt2_config.hpp"
#include "optimizers/networks/pretrained/gpt2_weights.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"

namespace starling::optimizers {

part_parameters::part_parameters(const decoder_blocks& model, const model_part& part) {
  for (std::size_t i = 0; i < part.blocks; ++i)
    runs_.push_back(&model.blocks.at(part.first_block + i));
  if (part.has_ends) runs_.insert(runs_.end(), {&model.output, &model.embedding});
  const auto all = model.whole->layout();
  for (std::size_t i = 0; i < runs_.size(); ++i) {
    for (const auto& block : all) {
      if (block.offset < runs_[i]->offset() ||
          block.offset >= runs_[i]->offset() + runs_[i]->dimension())
        continue;
      tensors_.push_back({block.name, *find(block.offset), block.shape});
      units_.push_back(std::min(i, part.blocks));
    }
    size_ += runs_[i]->dimension();
  }
}

std::optional<std::size_t> part_parameters::find(std::size_t in_whole) const {
  std::size_t before = 0;
  for (const auto* run : runs_) {
    if (in_whole >= run->offset() && in_whole < run->offset() + run->dimension())
      return before + in_whole - run->offset();
    before += run->dimension();
  }
  return std::nullopt;
}

/// The whole model draws from one generator, so the layers before this part's are drawn and
/// dropped.
void part_parameters::draw(const decoder_blocks& model, std::uint64_t seed,
                           std::span<float> into) const {
  messages::random_source random(messages::substream(seed, "initial parameters"));
  std::size_t left = size_;
  const auto draw_run = [&](const layer_run& run) {
    if (const auto at = find(run.offset())) {
      run.initialise(into.subspan(*at, run.dimension()), random);
      left -= run.dimension();
    } else if (left > 0) {
      auto dropped = messages::tensor::uninitialised(run.dimension());
      run.initialise(dropped.mutate(), random);
    }
  };
  draw_run(model.embedding);
  std::ranges::for_each(model.blocks, draw_run);
  draw_run(model.output);
}

messages::tensor part_parameters::load(const native_stage_options& from) const {
  auto out = messages::tensor::uninitialised(size_);
  const auto values = out.mutate();
  const auto is_adapter = [](const parameter_block& block) {
    return block.name.find(".lora_") != std::string::npos;
  };
  if (from.for_timing) {
    for (std::size_t i = 0; i < size_; ++i) values[i] = static_cast<float>(i % 31) / 1000 - 0.015F;
    return out;
  }
  if (from.start.empty() || std::ranges::any_of(tensors_, is_adapter))
    draw(*from.model, from.start.empty() ? from.seed : 1, values);
  if (from.start.empty()) return out;

  if (const auto folder = transformers_folder_of(from.start)) {
    const auto shape = read_transformers_shape(*folder);
    if (!shape) throw std::runtime_error(shape.error());
    const auto layout = gpt2_layout_of(*from.model->whole);
    if (!layout || layout->shape != *shape)
      throw std::runtime_error(folder->string() + ": it is a GPT-2 with " + to_string(*shape) +
                               "; set model.kind to pretrained");
    read_gpt2_tensors(*folder, *layout, [&](const parameter_block& block) {
      const auto at = find(block.offset);
      return at ? values.subspan(*at, block.size()) : std::span<float>();
    });
    return out;
  }
  const auto stored = stored_model::of_present_parts(from.start);
  const auto known = std::ranges::count_if(
      from.model->whole->layout(), [&](const auto& block) { return stored.has(block.name); });
  if (known != std::ssize(stored.layout()))
    throw std::runtime_error(from.start.string() + ": it has tensors that this model lacks");
  for (const auto& block : tensors_) {
    if (!is_adapter(block) || stored.has(block.name))
      stored.read(block, values.subspan(block.offset, block.size()));
  }
  return out;
}

}  // namespace starling::optimizers
