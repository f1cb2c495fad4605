#include "optimizers/networks/pretrained/transformers_export.hpp"

#include <span>
#include <utility>
#include <vector>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/datasets/text/tokenizer_export.hpp"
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

bool is_transformers_export(const std::filesystem::path& folder) {
  constexpr std::size_t config_bytes_max = 4'096;
  const auto config = read_part(folder / "config.json", 0, config_bytes_max);
  return config && config->find(R"("exported_by": "starling")") != std::string::npos;
}

}  // namespace starling::optimizers
