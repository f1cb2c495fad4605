#include "optimizers/core/model_files/model_hashes.hpp"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <string_view>
#include <tuple>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"

namespace starling::optimizers {

namespace {

constexpr const char* content_hash_key = "content_hash";
constexpr const char* metadata_hash_key = "metadata_hash";
constexpr const char* metadata_version_key = "metadata_version";
constexpr const char* tensor_order_key = "tensor_order";
constexpr const char* metadata_version_now = "2";

/// A line `"NAME" F32 [3,2]` for each tensor. The numbers of each follow in the hash.
messages::content_hash hash_of_names(const std::vector<parameter_block>& blocks) {
  using nlohmann::json;
  messages::content_hash hash;
  for (const parameter_block& block : blocks) {
    const auto line = json(block.name).dump() + " F32 " + json(block.shape).dump() + '\n';
    hash.add(std::as_bytes(std::span(line)));
  }
  return hash;
}

std::string hash_of_tensors(const std::vector<parameter_block>& blocks,
                            std::span<const float> parameters) {
  auto hash = hash_of_names(blocks);
  for (const parameter_block& block : blocks) {
    hash.add(std::as_bytes(parameters.subspan(block.offset, block.size())));
  }
  return hash.hex();
}

/// `format` is left out because PyTorch's tools overwrite it, and the hashes so that a user who
/// edits the tensors can remove theirs.
std::string hash_of_metadata(const std::map<std::string, std::string>& metadata) {
  messages::content_hash hash;
  for (const auto& [key, value] : metadata) {
    const bool is_hash = key == content_hash_key || key == metadata_hash_key || key == "model_hash";
    if (is_hash || key == "format") continue;
    for (const std::string* text : {&key, &value}) {
      hash.add(text->size());
      hash.add(std::as_bytes(std::span(*text)));
    }
  }
  return hash.hex();
}

/// Sorts "layers.2.weight" before "layers.2.bias" before "layers.10.weight".
std::string layer_sort_key(const std::string& name) {
  constexpr std::size_t digits_max = 20;
  std::string key;
  for (std::size_t at = 0; at <= name.size();) {
    const auto end = std::min(name.find('.', at), name.size());
    const auto part = std::string_view(name).substr(at, end - at);
    const bool number = part.find_first_not_of("0123456789") == std::string_view::npos;
    if (number) key.append(digits_max - std::min(digits_max, part.size()), '0');
    key.append(part == "weight" ? "" : part).append(".");
    at = end + 1;
  }
  return key;
}

/// Other programs reorder the tensors when they save a file. Version 1 does not record the order,
/// which was that of the layers.
std::vector<parameter_block> in_written_order(const safetensors_model& file) {
  std::map<std::string, std::size_t> positions;
  if (const auto order = file.metadata.find(tensor_order_key); order != file.metadata.end()) {
    for (const auto& name : nlohmann::json::parse(order->second, nullptr, false)) {
      if (name.is_string()) positions.emplace(name.get<std::string>(), positions.size());
    }
  }
  auto blocks = file.layout;
  std::ranges::sort(blocks, {}, [&](const parameter_block& block) {
    return std::tuple(positions[block.name], layer_sort_key(block.name));
  });
  return blocks;
}

bool tensors_match(const safetensors_model& file, const std::string& hash) {
  const auto numbers = file.parameters.values();
  return hash_of_tensors(file.layout, numbers) == hash ||
         hash_of_tensors(in_written_order(file), numbers) == hash;
}

}  // namespace

void add_hashes(std::map<std::string, std::string>& metadata,
                const std::vector<parameter_block>& blocks, std::span<const float> parameters) {
  auto names = nlohmann::json::array();
  for (const parameter_block& block : blocks) names.push_back(block.name);
  metadata[metadata_version_key] = metadata_version_now;
  metadata[tensor_order_key] = names.dump();
  metadata[content_hash_key] = hash_of_tensors(blocks, parameters);
  metadata[metadata_hash_key] = hash_of_metadata(metadata);
}

std::optional<std::string> check_hashes(safetensors_model& file,
                                        const std::string& converted_from) {
  auto& metadata = file.metadata;
  const auto version = metadata.find(metadata_version_key);
  if (version != metadata.end() && version->second != metadata_version_now) {
    return "it has metadata_version " + messages::printable(version->second.substr(0, 20)) +
           " (accepted: up to 2): it is damaged, or needs a newer Starling";
  }
  const auto mismatch = [](const std::string& what, const std::string& key) {
    return "the file is damaged or was edited: its " + what + " not match its " + key +
           ". Copy it again; if the edit is intended, remove " + key + " from its metadata";
  };
  const auto of_metadata = metadata.find(metadata_hash_key);
  if (of_metadata != metadata.end() && of_metadata->second != hash_of_metadata(metadata)) {
    return mismatch("metadata (names, scaling, unit factors) does", metadata_hash_key);
  }
  const auto of_tensors = metadata.find(content_hash_key);
  if (!converted_from.empty()) {
    file.warnings.push_back("its tensors were converted to " + converted_from +
                            ", so they cannot be checked against a content_hash; results may "
                            "differ from those of the F32 model");
  } else if (of_tensors == metadata.end()) {
    file.warnings.emplace_back("it has no content_hash, so damage would go unnoticed");
  } else if (!tensors_match(file, of_tensors->second)) {
    return mismatch("tensors do", content_hash_key);
  }
  if (version != metadata.end() && of_metadata == metadata.end()) {
    file.warnings.emplace_back(
        "it has no metadata_hash, so damage to its preprocessing would go unnoticed");
  }
  for (const char* key :
       {content_hash_key, metadata_hash_key, metadata_version_key, tensor_order_key}) {
    metadata.erase(key);
  }
  return std::nullopt;
}

std::optional<std::string> check_file_hashes(const std::filesystem::path& path,
                                             safetensors_header& header) {
  constexpr std::size_t piece_bytes = std::size_t{4} << 20U;
  safetensors_model file{header.metadata, {}, {}};
  const auto expected = file.metadata.extract(content_hash_key);
  for (const auto& one : header.tensors) file.layout.push_back({one.name, one.begin, one.shape});
  if (expected &&
      std::ranges::all_of(header.tensors, [](const auto& one) { return one.dtype == "F32"; })) {
    const auto blocks =
        file.metadata.contains(tensor_order_key) ? in_written_order(file) : file.layout;
    auto hash = hash_of_names(blocks);
    for (const auto& block : blocks) {
      const auto size = block.size() * sizeof(float);
      for (std::size_t at = 0; at < size; at += piece_bytes) {
        const auto piece = read_part(path, header.data_offset + block.offset + at,
                                     std::min(piece_bytes, size - at));
        if (!piece) return piece.error();
        hash.add(std::as_bytes(std::span(*piece)));
      }
    }
    if (hash.hex() != expected.mapped())
      return "the file is damaged or was edited: its tensors do not match its content_hash. Copy "
             "it again";
  }
  auto why = check_hashes(file, {});
  header.metadata = std::move(file.metadata);
  return why;
}

messages::result<std::string, std::string> embedder_hash(const std::filesystem::path& file) {
  const auto bytes = read_whole(file);
  if (!bytes) return messages::failure{bytes.error()};
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(*bytes)));
  return hash.hex();
}

}  // namespace starling::optimizers
