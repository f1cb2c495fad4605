#include "optimizers/networks/pretrained/pretrained_model.hpp"

#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/core/models/layer_keywords.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/networks/pretrained/gpt2_weights.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;

std::filesystem::path saved_file(const std::filesystem::path& path) {
  return model_files_in(path).front();
}

messages::result<std::vector<std::string>, std::string> read_stack(
    const std::filesystem::path& path) {
  if (const auto folder = transformers_folder_of(path)) {
    const auto shape = read_transformers_shape(*folder);
    if (!shape) return failure{shape.error()};
    return decoder_layers(*shape);
  }
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown))
    return failure{path.string() + ": " + no_such_folder};
  auto header = read_safetensors_header(saved_file(path));
  if (!header) return failure{header.error()};
  auto notes = read_model_notes({{"stack", header->metadata["stack"]}}, 0);
  if (notes && !notes->stack.empty()) return std::move(notes->stack);
  return failure{path.string() +
                 ": it has neither a config.json nor a network that Starling has saved"};
}

}  // namespace

messages::result<starling::model::options, std::string> resolve_pretrained(
    const starling::model::options& model) {
  const auto* given = std::get_if<starling::model::pretrained>(&model);
  if (given == nullptr) return model;
  if (given->folder.empty()) {
    return failure{
        std::string("a pretrained model needs a folder: set model.folder, or pass --start-from")};
  }
  auto stack = read_stack(given->folder);
  if (!stack) return failure{stack.error()};
  if (given->lora > 0) {
    for (auto& line : *stack) line = with_lora(line, given->lora);
  }
  return starling::model::options(
      starling::model::network{*std::move(stack), given->recompute, given->precision});
}

std::optional<std::string> misfit_of_pretrained(const starling::model::options& model,
                                                const dataset& train) {
  const auto* given = std::get_if<starling::model::pretrained>(&model);
  if (given == nullptr) return std::nullopt;
  if (!train.tokenizer) return "a pretrained model learns from texts: set data.kind to text";
  const auto folder = transformers_folder_of(given->folder);
  if (!folder) return std::nullopt;
  const auto shape = read_transformers_shape(*folder);
  if (!shape) return shape.error();
  if (train.features > shape->positions) {
    return "data.length is " + std::to_string(train.features) + ", but the model in " +
           folder->string() + " sees at most " + std::to_string(shape->positions) + " tokens";
  }
  if (train.classes <= shape->vocabulary) return std::nullopt;
  return "the tokenizer has " + std::to_string(train.classes) + " tokens, but the model in " +
         folder->string() + " only " + std::to_string(shape->vocabulary);
}

starling::dataset::options with_model_tokenizer(starling::dataset::options data,
                                                const starling::model::options& model) {
  auto* text = std::get_if<starling::dataset::text>(&data);
  const auto* given = std::get_if<starling::model::pretrained>(&model);
  if (text != nullptr && given != nullptr && text->tokenizer.empty())
    text->tokenizer = given->folder;
  return data;
}

void adopt_start_folder(const std::filesystem::path& start, starling::model::options& model,
                        starling::dataset::options& data) {
  std::error_code unknown;
  const auto folder = std::filesystem::absolute(start, unknown).lexically_normal();
  if (auto* given = std::get_if<starling::model::pretrained>(&model)) {
    given->folder = folder;
    return;
  }
  auto* text = std::get_if<starling::dataset::text>(&data);
  if (text == nullptr || !text->tokenizer.empty() || !layers_of(model) ||
      !std::filesystem::exists(folder, unknown)) {
    return;
  }
  // A tokenizer that is missing or damaged is reported when the text is read.
  const auto saved = read_tokenizer(folder);
  if (transformers_folder_of(folder) || !saved || *saved) text->tokenizer = folder;
}

std::string pretrained_fingerprint(const starling::model::options& model,
                                   const starling::dataset::options& data) {
  std::string out;
  if (const auto* given = std::get_if<starling::model::pretrained>(&model)) {
    if (const auto folder = transformers_folder_of(given->folder)) {
      out = gpt2_weights_fingerprint(*folder);
    } else if (auto header = read_safetensors_header(saved_file(given->folder))) {
      out = header->metadata["content_hash"];
    }
  }
  const auto resolved = with_model_tokenizer(data, model);
  const auto* text = std::get_if<starling::dataset::text>(&resolved);
  if (text == nullptr || text->tokenizer.empty()) return out;
  const auto tokenizer = require_tokenizer(text->tokenizer);
  return tokenizer ? out + (*tokenizer)->fingerprint() : out;
}

}  // namespace starling::optimizers
