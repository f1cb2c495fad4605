#include "optimizers/networks/pretrained/gpt2_weights.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>
#include <vector>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/datasets/text/json_settings.hpp"

namespace starling::optimizers {

namespace {

namespace fs = std::filesystem;

constexpr const char* weight_index_name = "model.safetensors.index.json";

/// Caught by `read_gpt2_weights`.
class bad_weights : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct located_tensor {
  fs::path file;
  std::size_t data_offset = 0;
  stored_tensor stored;
};
using located_tensors = std::map<std::string, located_tensor>;

std::set<std::string> weight_files(const fs::path& folder) {
  const auto has = [&folder](const char* name) {
    std::error_code unknown;
    return fs::exists(fs::symlink_status(folder / name, unknown));
  };
  const auto where = folder.string() + ": ";
  if (has("model.safetensors")) return {"model.safetensors"};
  if (has(weight_index_name)) {
    auto files = parse_weight_index(read_settings_file(folder / weight_index_name));
    if (!files) throw bad_weights(where + files.error());
    return *std::move(files);
  }
  if (has("pytorch_model.bin") || has("pytorch_model.bin.index.json")) {
    throw bad_weights(where +
                      "its weights are pickled (pytorch_model.bin), which is not read because a "
                      "pickle can run code; download model.safetensors, or convert them with "
                      "save_pretrained in transformers");
  }
  throw bad_weights(where + "it has neither model.safetensors nor " + weight_index_name);
}

/// By name without the prefix. Older files also hold attention masks, which are not weights.
located_tensors locate_tensors(const fs::path& folder) {
  constexpr std::string_view prefix = "transformer.";
  located_tensors all;
  for (const auto& file : weight_files(folder)) {
    const auto header = read_safetensors_header(folder / file);
    if (!header) throw bad_weights(header.error());
    for (const auto& stored : header->tensors) {
      const auto name = stored.name.substr(stored.name.starts_with(prefix) ? prefix.size() : 0);
      if (name.ends_with(".attn.bias") || name.ends_with(".attn.masked_bias")) continue;
      if (all.emplace(name, located_tensor{folder / file, header->data_offset, stored}).second)
        continue;
      throw bad_weights(folder.string() + ": it has the tensor " + messages::printable(name) +
                        " twice");
    }
  }
  return all;
}

[[noreturn]] void reject_tensor(const located_tensor& one, const std::string& why) {
  throw bad_weights(one.file.string() + ": the tensor " + messages::printable(one.stored.name) +
                    ' ' + why);
}

void check_tensor(const located_tensor& found, const parameter_block& block) {
  if (!found.stored.is_real()) {
    reject_tensor(found, "is " + found.stored.dtype + " (accepted: F32, F16, BF16, F64)");
  }
  if (found.stored.shape == block.shape) return;
  reject_tensor(found, "has the shape " + shown_setting(found.stored.shape) +
                           ", but config.json gives " + shown_setting(block.shape));
}

void check_tensors(const fs::path& folder, located_tensors found, const gpt2_layout& layout) {
  for (const auto& wanted : layout.tensors) {
    const auto one = found.extract(wanted.name);
    if (!one) throw bad_weights(folder.string() + ": its weights lack the tensor " + wanted.name);
    check_tensor(one.mapped(), wanted.block);
  }
  if (const auto head = found.extract("lm_head.weight")) {
    check_tensor(head.mapped(), layout.tensors.front().block);
  }
  if (!found.empty())
    reject_tensor(found.begin()->second, "is not part of the GPT-2 that config.json describes");
}

void read_located(const located_tensor& from, std::span<float> to) {
  const auto size = from.stored.end - from.stored.begin;
  const auto bytes = read_part(from.file, from.data_offset + from.stored.begin, size);
  if (!bytes) throw bad_weights(bytes.error());
  if (bytes->size() != size) reject_tensor(from, "is cut short");
  convert_tensor(from.stored, *bytes, to);
  if (!std::ranges::all_of(to, [](float x) { return std::isfinite(x); })) {
    reject_tensor(from, "holds numbers that are not finite");
  }
}

}  // namespace

messages::result<std::set<std::string>, std::string> parse_weight_index(std::string_view text) try {
  const auto index = parse_settings(text, weight_index_name);
  const auto where = std::string(weight_index_name) + ": ";
  std::set<std::string> files;
  for (const auto& file : setting(index, "weight_map")) {
    const auto name = file.is_string() ? file.get<std::string>() : "";
    if (!name.ends_with(".safetensors") || name.find('/') != std::string::npos ||
        messages::printable(name) != name) {
      throw bad_settings(where + shown_setting(file) +
                         " is not a .safetensors file in this folder");
    }
    files.insert(name);
  }
  if (files.empty() || files.size() > weight_files_max) {
    throw bad_settings(where + "its weight_map must name 1 to " + std::to_string(weight_files_max) +
                       " files");
  }
  return files;
} catch (const bad_settings& why) {
  return messages::failure{std::string(why.what())};
}

messages::result<messages::tensor, std::string> read_gpt2_weights(const fs::path& folder,
                                                                  const model& of,
                                                                  const gpt2_layout& layout) try {
  const auto found = locate_tensors(folder);
  check_tensors(folder, found, layout);
  if (const auto shortage = check_memory(of.dimension() * sizeof(float))) {
    throw bad_weights(folder.string() + ": reading it " + to_string(*shortage));
  }
  const bool adapted =
      std::ranges::any_of(layout.tensors, [](const auto& t) { return !t.adapters.empty(); });
  auto out = adapted ? initial_parameters(of, 1) : messages::tensor::uninitialised(of.dimension());
  const auto numbers = out.mutate();
  read_gpt2_tensors(folder, layout, [&](const parameter_block& block) {
    return numbers.subspan(block.offset, block.size());
  });
  return out;
} catch (const bad_weights& why) {
  return messages::failure{std::string(why.what())};
} catch (const bad_settings& why) {
  return messages::failure{folder.string() + ": " + why.what()};
}

void read_gpt2_tensors(const fs::path& folder, const gpt2_layout& layout,
                       const std::function<std::span<float>(const parameter_block&)>& place_of) {
  const auto found = locate_tensors(folder);
  check_tensors(folder, found, layout);
  for (const auto& one : layout.tensors) {
    if (const auto place = place_of(one.block); !place.empty())
      read_located(found.at(one.name), place);
  }
  const auto head = found.find("lm_head.weight");
  const auto embedding = place_of(layout.tensors.front().block);
  if (head == found.end() || embedding.empty()) return;
  std::vector<float> copy(embedding.size());
  read_located(head->second, copy);
  if (!std::ranges::equal(copy, embedding))
    reject_tensor(head->second, "differs from wte.weight; only tied embeddings are supported");
}

std::string gpt2_weights_fingerprint(const fs::path& folder) try {
  constexpr std::size_t sampled_max = 256;
  messages::content_hash hash;
  for (auto& [name, one] : locate_tensors(folder)) {
    auto& stored = one.stored;
    const std::size_t count = count_elements(stored.shape, stored.end).value_or(0);
    if (name == "lm_head.weight" || !stored.is_real() || count == 0) continue;
    std::vector<float> first(std::min(count, sampled_max));
    stored.end = stored.begin + (stored.end - stored.begin) / count * first.size();
    read_located(one, first);
    hash.add(std::as_bytes(std::span(first)));
  }
  return hash.hex();
} catch (const std::runtime_error&) {
  return {};
}

}  // namespace starling::optimizers
