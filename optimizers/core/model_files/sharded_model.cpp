#include "optimizers/core/model_files/sharded_model.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "messages/security/files/encrypted_input.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"

namespace starling::optimizers {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void reject_model_file(const fs::path& path, const std::string& why) {
  throw std::runtime_error(path.string() + ": " + messages::printable(why));
}

std::string five_digits(std::size_t number) {
  return std::to_string(100'000 + number).substr(1);
}

safetensors_header header_of_part(const fs::path& file) {
  auto header = read_safetensors_header(file);
  if (header) return *std::move(header);
  const auto start = read_part(file, 0, 256);
  throw std::runtime_error(start && messages::is_sealed_file(*start)
                               ? messages::decrypt_advice(file.string(), *start)
                               : header.error());
}

/// In order, and each once.
std::vector<std::pair<fs::path, safetensors_header>> all_parts(const std::vector<fs::path>& paths,
                                                               bool needs_all) {
  std::map<std::string, std::pair<fs::path, safetensors_header>> found;
  for (const auto& path : paths) {
    for (const auto& file : model_files_in(path)) {
      if (std::error_code unknown; paths.size() > 1 && file != path && !exists(file, unknown))
        reject_model_file(path,
                          "it has no part-N.safetensors (accepted: the run folders of hosts "
                          "that have finished)");
      auto header = header_of_part(file);
      auto& notes = header.metadata;
      if (!notes.contains("parts") && paths.size() == 1) return {{file, header}};
      if (!notes.contains("parts") || !notes.contains("part") || !notes.contains("part_of"))
        reject_model_file(file, "it is a whole model, not a part of one");
      auto& [first_file, first] = found.try_emplace(notes["part"], file, header).first->second;
      if (first.metadata["part_of"] == notes["part_of"] &&
          first.metadata["content_hash"] != notes["content_hash"])
        reject_model_file(
            file, "it differs from " + first_file.string() +
                      ", which is the same part of another pipeline; name only one of them");
      for (const auto& [other_file, other] : {found.begin()->second, found.rbegin()->second}) {
        if (other.metadata.at("part_of") != notes["part_of"])
          reject_model_file(file, "it is a part of " + notes["part_of"] + ", but " +
                                      other_file.string() + " of " + other.metadata.at("part_of"));
      }
    }
  }
  const auto count = found.begin()->second.second.metadata.at("parts");
  std::vector<std::pair<fs::path, safetensors_header>> parts;
  if (!needs_all) {
    for (auto& entry : found) parts.push_back(std::move(entry.second));
    return parts;
  }
  while (parts.empty() || std::to_string(parts.size()) != count) {
    const auto next = found.find(std::to_string(parts.size()));
    if (next == found.end())
      reject_model_file(paths.front(),
                        "of the model's " + count + " parts, part " + std::to_string(parts.size()) +
                            " is missing; name all hosts' run folders to `starling export`, or "
                            "copy their parts into one folder");
    parts.push_back(std::move(next->second));
  }
  return parts;
}

}  // namespace

void for_each_shard(const std::vector<parameter_block>& blocks, const tensor_source& read,
                    std::map<std::string, std::string> metadata, const sharding& how,
                    const model_file_visitor& visit) {
  std::vector<std::vector<parameter_block>> shards(1);
  std::size_t in_shard = 0, total = 0;
  for (const auto& block : blocks) {
    const auto bytes = block.size() * sizeof(float);
    if (in_shard > 0 && in_shard + bytes > how.bytes_max) {
      shards.emplace_back();
      in_shard = 0;
    }
    shards.back().push_back(block);
    in_shard += bytes;
    total += bytes;
  }
  const auto whole = metadata.contains("part_of")      ? metadata["part_of"]
                     : metadata.contains("model_hash") ? "model " + metadata["model_hash"]
                                                       : "a model";
  for (const char* key : {"part", "parts", "part_of"}) metadata.erase(key);
  nlohmann::json index{{"metadata", {{"total_size", total}}}};
  for (std::size_t i = 0; i < shards.size(); ++i) {
    auto name = how.stem;
    if (shards.size() > 1) {
      name += '-' + five_digits(i + 1) + "-of-" + five_digits(shards.size());
      if (i > 0) metadata = {{"format", metadata["format"]}};
      metadata.insert({{"part", std::to_string(i)},
                       {"parts", std::to_string(shards.size())},
                       {"part_of", whole}});
    }
    name += ".safetensors";
    std::size_t size = 0, at = 0;
    for (const auto& block : shards[i]) size += block.size();
    std::vector<float> values(size);
    for (auto& block : shards[i]) {
      read(block, std::span(values).subspan(at, block.size()));
      block.offset = std::exchange(at, at + block.size());
      index["weight_map"][block.name] = name;
    }
    visit(name, to_safetensors(values, shards[i], metadata));
  }
  if (shards.size() > 1) visit(how.stem + ".safetensors.index.json", index.dump(2) + '\n');
}

folder_model model_of_folder(const fs::path& folder) {
  const auto has = [&folder](const char* name) {
    std::error_code unknown;
    return exists(folder / name, unknown);
  };
  folder_model found;
  found.file = folder / (has(prefer_swarm_model_file) ? swarm_model_file : "model.safetensors");
  found.signed_file = has(swarm_model_file) ? folder / swarm_model_file : found.file;
  if (has(no_agreed_model_file)) {
    found.warning =
        "is only this host's own model, because the hosts have agreed on none; continue the run, "
        "or use a copy of one host's folder everywhere";
  }
  return found;
}

fs::path main_model_file(const fs::path& folder) {
  return model_of_folder(folder).file;
}

std::vector<fs::path> model_files_in(const fs::path& path) {
  std::error_code unknown;
  if (!is_directory(path, unknown)) return {path};
  const auto single = main_model_file(path);
  if (exists(single, unknown) || single.filename() != "model.safetensors") return {single};
  for (const char* prefix : {"model-0", "part-"}) {
    std::vector<fs::path> files;
    for (const auto& entry : fs::directory_iterator(path, unknown)) {
      const auto name = entry.path().filename().string();
      if (name.starts_with(prefix) && name.ends_with(".safetensors")) files.push_back(entry);
    }
    std::ranges::sort(files);
    if (!files.empty()) return files;
  }
  return {single};
}

stored_model::stored_model(const std::vector<fs::path>& paths) : stored_model(paths, true) {}

stored_model::stored_model(const std::vector<fs::path>& paths, bool needs_all_parts) {
  std::size_t offset = 0;
  for (auto& [file, header] : all_parts(paths, needs_all_parts)) {
    if (const auto why = check_file_hashes(containing_file(file), header))
      reject_model_file(file, *why);
    if (folder_.empty()) {
      folder_ = file.has_parent_path() ? file.parent_path() : ".";
      metadata_ = header.metadata;
    }
    for (const auto& stored : header.tensors) {
      if (!stored.is_real()) continue;
      if (!tensors_.emplace(stored.name, place{containing_file(file), header.data_offset, stored})
               .second)
        reject_model_file(file, "another file has the tensor " + stored.name + " too");
      layout_.push_back({stored.name, offset, stored.shape});
      offset += layout_.back().size();
    }
  }
  metadata_.erase("part_hash");
  metadata_.erase("cut");
}

void stored_model::read(const parameter_block& block, std::span<float> into) const {
  const auto found = tensors_.find(block.name);
  if (found == tensors_.end() || found->second.stored.shape != block.shape)
    reject_model_file(folder_,
                      "it holds another model: no tensor " + block.name + " has this one's shape");
  const auto& [file, data_offset, stored] = found->second;
  const auto bytes = read_part(file, data_offset + stored.begin, stored.end - stored.begin);
  if (!bytes) throw std::runtime_error(bytes.error());
  if (bytes->size() != stored.end - stored.begin) reject_model_file(file, "it is cut short");
  convert_tensor(stored, *bytes, into);
  if (!std::ranges::all_of(into, [](float x) { return std::isfinite(x); }))
    reject_model_file(file, "the model holds numbers that are not finite: its run diverged");
}

safetensors_model stored_model::read_all() const {
  const auto size = layout_.empty() ? 0 : layout_.back().offset + layout_.back().size();
  if (const auto shortage = check_memory(size * sizeof(float)))
    reject_model_file(folder_, "reading it " + to_string(*shortage));
  safetensors_model out{metadata_, layout_, messages::tensor::uninitialised(size)};
  const auto values = out.parameters.mutate();
  for (const auto& block : layout_) read(block, values.subspan(block.offset, block.size()));
  return out;
}

}  // namespace starling::optimizers
