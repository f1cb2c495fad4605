#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"

// A model in several safetensors files: shards with Hugging Face's names and index, or the parts
// that the hosts of a split model save. See docs/reference/model-file.md.

namespace starling::optimizers {

/// A larger model is saved in shards.
inline constexpr std::size_t single_file_bytes_max = 4'000'000'000;

using model_file_visitor = std::function<void(const std::string& name, std::string_view content)>;
using tensor_source = std::function<void(const parameter_block& block, std::span<float> into)>;

struct sharding {
  std::string stem = "model";
  std::size_t bytes_max = std::size_t{256} << 20U;  ///< Unless a single tensor is larger.
};

/// Makes STEM.safetensors, or else shards and their index. Memory: twice a shard.
void for_each_shard(const std::vector<parameter_block>& blocks, const tensor_source& read,
                    std::map<std::string, std::string> metadata, const sharding& how,
                    const model_file_visitor& visit);

/// A host's own model, beside the agreed model.safetensors.
inline constexpr const char* host_model_file = "host_model.safetensors";
/// Marks a run folder whose model.safetensors is only its host's own, against the run's intent.
inline constexpr const char* no_agreed_model_file = "no_agreed_model.txt";
/// Up to release 0.5.0, this was the agreed model, and model.safetensors the host's own.
inline constexpr const char* swarm_model_file = "swarm_model.safetensors";
/// A folder of release 0.5.0 with a file of this name stands for its `swarm_model_file`.
inline constexpr const char* prefer_swarm_model_file = "prefer_swarm_model.txt";

/// What the names in a run folder of any release mean. The files need not exist.
struct folder_model {
  std::filesystem::path file;         ///< The model that the folder stands for.
  std::filesystem::path signed_file;  ///< The one to compare with the hosts' result record.
  std::string warning;                ///< For every use of the folder; mostly empty.
};
folder_model model_of_folder(const std::filesystem::path& folder);

/// The model file that a folder stands for, if that is a single one. It need not exist.
std::filesystem::path main_model_file(const std::filesystem::path& folder);

/// A file itself. Of a folder: its `main_model_file`, or else its shards, or else its parts. The
/// first one has the model's metadata. Never empty.
std::vector<std::filesystem::path> model_files_in(const std::filesystem::path& path);

/// Reads a model one tensor at a time. All throw std::runtime_error, with the path.
class stored_model {
 public:
  /// `paths`: files or folders. They must hold all parts of one model, with matching hashes. Of
  /// several replicas of a part, the first is used.
  explicit stored_model(const std::vector<std::filesystem::path>& paths);
  /// The same, but parts may be missing, as in the run folder of one host.
  static stored_model of_present_parts(const std::filesystem::path& path) {
    return {{path}, false};
  }

  [[nodiscard]] const std::map<std::string, std::string>& metadata() const { return metadata_; }
  [[nodiscard]] const std::vector<parameter_block>& layout() const { return layout_; }
  /// The folder of the first part.
  [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
  [[nodiscard]] bool has(const std::string& name) const { return tensors_.contains(name); }
  /// The tensor with this name and shape; it must be finite.
  void read(const parameter_block& block, std::span<float> into) const;
  [[nodiscard]] safetensors_model read_all() const;

 private:
  stored_model(const std::vector<std::filesystem::path>& paths, bool needs_all_parts);

  struct place {
    std::filesystem::path file;
    std::size_t data_offset = 0;
    stored_tensor stored;
  };

  std::filesystem::path folder_;
  std::map<std::string, std::string> metadata_;
  std::vector<parameter_block> layout_;
  std::map<std::string, place> tensors_;
};

}  // namespace starling::optimizers
