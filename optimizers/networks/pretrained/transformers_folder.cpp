#include "optimizers/networks/pretrained/transformers_folder.hpp"

#include <algorithm>
#include <array>
#include <system_error>
#include <utility>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/datasets/text/json_settings.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/networks/pretrained/gpt2_config.hpp"
#include "optimizers/networks/pretrained/gpt2_weights.hpp"

namespace starling::optimizers {

namespace {

namespace fs = std::filesystem;
using messages::failure;

/// A link to nothing counts, so that reading it can say what is wrong.
bool has_entry(const fs::path& folder, const fs::path& name) {
  std::error_code unknown;
  return fs::exists(fs::symlink_status(folder / name, unknown));
}

bool was_saved_by_starling(const fs::path& file) {
  const auto header = read_safetensors_header(file);
  if (!header) return has_entry(file.parent_path(), "run.json");
  const auto& notes = header->metadata;
  return notes.contains("output") || notes.contains("members") ||
         std::ranges::any_of(header->tensors, [](const stored_tensor& one) {
           return one.name == "parameters" || one.name == "layers.0.weight";
         });
}

std::string why_no_config(const fs::path& folder) {
  if (has_entry(folder, "snapshots")) {
    return "it is a repository of the Hugging Face cache; name a folder in its snapshots/";
  }
  if (has_entry(folder, "adapter_config.json")) {
    return "it holds a PEFT adapter without its model; save the result of merge_and_unload()";
  }
  return "it has no config.json";
}

}  // namespace

std::optional<fs::path> transformers_folder_of(const fs::path& path) {
  constexpr std::array signs = {"config.json",       "tokenizer.json",      "vocab.json",
                                "pytorch_model.bin", "adapter_config.json", "snapshots"};
  std::error_code unknown;
  auto folder = path;
  if (!fs::is_directory(path, unknown)) {
    if (path.filename() != "model.safetensors" || !fs::exists(path, unknown)) return std::nullopt;
    folder = path.has_parent_path() ? path.parent_path() : ".";
  }
  const auto shows = [&folder](const char* name) { return has_entry(folder, name); };
  if (std::ranges::none_of(signs, shows) || was_saved_by_starling(folder / "model.safetensors")) {
    return std::nullopt;
  }
  return folder;
}

messages::result<decoder_shape, std::string> read_transformers_shape(const fs::path& folder) try {
  const auto text = read_settings_file(folder / "config.json");
  if (text.empty()) throw bad_settings(why_no_config(folder));
  auto shape = parse_gpt2_config(text);
  if (!shape) throw bad_settings(shape.error());
  return shape;
} catch (const bad_settings& why) {
  return failure{folder.string() + ": " + why.what()};
}

messages::result<messages::tensor, std::string> read_transformers_parameters(const fs::path& folder,
                                                                             const model& of) {
  const auto shape = read_transformers_shape(folder);
  if (!shape) return failure{shape.error()};
  const auto layout = gpt2_layout_of(of);
  if (!layout || layout->shape != *shape) {
    return failure{folder.string() + ": it is a GPT-2 with " + to_string(*shape) +
                   ", but the swarm's model " +
                   (layout ? "has " + to_string(layout->shape) : "has other layers") +
                   "; set model.kind to pretrained and data.kind to text"};
  }
  return read_gpt2_weights(folder, of, *layout);
}

messages::result<trained_model, std::string> read_transformers_model(const fs::path& folder) {
  constexpr std::size_t context_max = 4'096;  // of an attention layer
  const auto where = folder.string() + ": ";
  const auto shape = read_transformers_shape(folder);
  if (!shape) return failure{shape.error()};
  auto tokenizer = require_tokenizer(folder);
  if (!tokenizer) return failure{tokenizer.error()};
  const std::size_t tokens = (*tokenizer)->size();
  if (tokens > shape->vocabulary) {
    return failure{where + "its tokenizer has " + std::to_string(tokens) +
                   " tokens, but its model only " + std::to_string(shape->vocabulary)};
  }
  const std::size_t length = std::min(shape->positions, context_max);
  const auto built = build_network(decoder_layers(*shape), std::vector<std::size_t>{1, length, 1},
                                   length, tokens, loss_kind::cross_entropy);
  if (!built) return failure{where + built.error()};
  auto parameters = read_transformers_parameters(folder, **built);
  if (!parameters) return failure{parameters.error()};
  trained_model out;
  out.network = *built;
  out.answers = *built;
  out.parameters = *std::move(parameters);
  out.schema.unnamed = length;
  for (std::size_t i = 0; i < tokens; ++i) out.schema.classes.push_back(std::to_string(i));
  out.words = byte_pairs::of(*std::move(tokenizer));
  out.folder = folder;
  return out;
}

std::vector<fs::path> transformers_files(const fs::path& folder) {
  constexpr const char* index = "model.safetensors.index.json";
  std::set<std::string> names{"config.json",
                              "model.safetensors",
                              index,
                              "tokenizer.json",
                              "vocab.json",
                              "merges.txt",
                              "tokenizer_config.json",
                              "special_tokens_map.json",
                              "added_tokens.json"};
  if (const auto text = read_part(folder / index, 0, settings_bytes_max)) {
    if (auto shards = parse_weight_index(*text)) names.merge(*shards);
  }
  std::vector<fs::path> files;
  for (const auto& name : names) {
    if (has_entry(folder, name)) files.push_back(folder / name);
  }
  return files;
}

}  // namespace starling::optimizers
