#include "optimizers/networks/pretrained/transformers_export.hpp"

#include <span>
#include <utility>
#include <vector>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/datasets/text/tokenizer_export.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/networks/pretrained/gpt2_config.hpp"
#include "optimizers/networks/pretrained/gpt2_layout.hpp"

namespace starling::optimizers {

namespace {

/// weight += A B.
void merge_adapters(const gpt2_tensor& one, std::span<const float> parameters,
                    std::span<float> weight) {
  const auto a = parameters.subspan(one.adapters[0].offset);
  const auto b = parameters.subspan(one.adapters[1].offset);
  const std::size_t rank = one.adapters[1].shape[0];
  const std::size_t outputs = one.block.shape[1];
  for (std::size_t i = 0; i < one.block.shape[0]; ++i) {
    for (std::size_t r = 0; r < rank; ++r) {
      const float factor = a[i * rank + r];
      for (std::size_t o = 0; o < outputs; ++o)
        weight[i * outputs + o] += factor * b[r * outputs + o];
    }
  }
}

std::string gpt2_weights_file(const gpt2_layout& layout, std::span<const float> parameters) {
  std::vector<float> merged;
  merged.reserve(parameters.size());
  std::vector<parameter_block> blocks;
  for (const auto& one : layout.tensors) {
    const auto from = parameters.subspan(one.block.offset, one.block.size());
    blocks.push_back({"transformer." + one.name, merged.size(), one.block.shape});
    merged.insert(merged.end(), from.begin(), from.end());
    if (!one.adapters.empty()) merge_adapters(one, parameters, std::span(merged).last(from.size()));
  }
  return to_safetensors(merged, blocks, {{"format", "pt"}});
}

}  // namespace

messages::result<std::map<std::string, std::string>, std::string> to_transformers(
    const trained_model& model) {
  const auto layout = model.network ? gpt2_layout_of(*model.network) : std::nullopt;
  if (!layout) {
    return messages::failure{std::string(
        "it does not have the layers of GPT-2 (accepted: the kinds pretrained, gpt-small, "
        "gpt-medium and gpt-large, or a network with their layers); export it to ONNX instead")};
  }
  const auto tokenizer = to_tokenizer(model.words);
  if (!tokenizer)
    return messages::failure{"its tokenizer cannot be exported: " + tokenizer.error()};
  auto files = files_of(**tokenizer);
  files["config.json"] = gpt2_config_json(layout->shape, (*tokenizer)->end_of_text());
  files["model.safetensors"] = gpt2_weights_file(*layout, model.parameters.values());
  return files;
}

void for_each_transformers_file(const stored_model& stored, const model_file_visitor& visit) {
  auto metadata = stored.metadata();
  const auto value_of = [&](auto read) {
    if (!read) throw std::runtime_error(stored.folder().string() + ": " + read.error());
    return *std::move(read);
  };
  const auto number = [&](const char* key) {
    return std::min<std::size_t>(std::strtoull(metadata[key].c_str(), nullptr, 10), elements_max);
  };
  auto notes = value_of(read_model_notes(stored.metadata(), number("features")));
  const auto layout = gpt2_layout_of(*value_of(build_network(
      notes.stack, notes.shape, number("features"), number("outputs"), loss_kind::cross_entropy)));
  if (!layout)
    throw std::runtime_error(
        "the model does not have the layers of GPT-2; use --format safetensors");
  const auto tokenizer =
      value_of(to_tokenizer(notes.tokenizer ? byte_pairs::of(notes.tokenizer)
                                            : byte_pairs(std::move(notes.token_pairs))));

  std::vector<parameter_block> blocks;  // the offset is the place in `layout`
  for (const auto& one : layout->tensors)
    blocks.push_back({"transformer." + one.name, blocks.size(), one.block.shape});
  const auto read = [&](const parameter_block& block, std::span<float> into) {
    auto one = layout->tensors[block.offset];
    stored.read(one.block, into);
    std::vector<float> adapters;
    for (auto& adapter : one.adapters) {
      adapter.offset = adapters.size();
      adapters.resize(adapter.offset + adapter.size());
      stored.read(adapter, std::span(adapters).subspan(adapter.offset));
    }
    if (!adapters.empty()) merge_adapters(one, adapters, into);
  };
  visit("config.json", gpt2_config_json(layout->shape, tokenizer->end_of_text()));
  for (const auto& [name, content] : files_of(*tokenizer)) visit(name, content);
  for_each_shard(blocks, read, {{"format", "pt"}}, {}, visit);
}

bool is_transformers_export(const std::filesystem::path& folder) {
  constexpr std::size_t config_bytes_max = 4'096;
  const auto config = read_part(folder / "config.json", 0, config_bytes_max);
  return config && config->find(R"("exported_by": "starling")") != std::string::npos;
}

}  // namespace starling::optimizers
