#include "deploy/cli/inputs/input_files.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <system_error>

#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/datasets/array/idx_folder.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

namespace {

/// Throws: std::runtime_error, for the errors of `list_input_files`.
class input_file_list {
 public:
  using path = std::filesystem::path;
  using state = local_input::state;

  void add(const named_path& named) {
    named_by_ = named.named_by;
    switch (named.use) {
      case path_use::required:
        return add_required(named.path);
      case path_use::if_present:
        return add_if_present(named.path);
      case path_use::idx_set:
        return add_idx_set(named.path);
      case path_use::parameters:
        return add_parameters(named.path);
      case path_use::saved_model:
        return add_saved_model(named.path);
      case path_use::secret:
        return add_file(named.path, state::secret);
      case path_use::not_read:
        return;
    }
  }

  [[nodiscard]] local_inputs sorted() const {
    local_inputs all;
    for (const auto& entry : files_) all.push_back(entry.second);
    return all;
  }

 private:
  static path parameters_file(const path& model) {
    std::error_code absent;
    return is_directory(model, absent) ? optimizers::main_model_file(model) : model;
  }

  void add_file(const path& file, state found) {
    const auto name = file.lexically_normal();
    auto& entry = files_.try_emplace(name, local_input{name, named_by_, found}).first->second;
    if (found == state::secret) entry = {name, named_by_, found};
    if (files_.size() > input_files_max) {
      throw std::runtime_error("more than " + std::to_string(input_files_max) + " files");
    }
  }

  void add_required(const path& place) {
    std::error_code absent;
    if (!exists(place, absent)) return add_file(place, state::missing);
    add_if_present(place);
  }

  void add_if_present(const path& place) {
    std::error_code absent;
    if (is_regular_file(place, absent)) add_file(place, state::present);
    if (is_directory(place, absent)) add_directory(place, {});
    if (const auto mapping = optimizers::mapping_file_of({.path = place}); !mapping.empty())
      add_file((place / "..").lexically_normal() / mapping.filename(), state::present);
  }

  /// Leaves out what the readers of data sets skip: hidden files, and hidden directories at the
  /// top. Symbolic links are followed, except back to one of `ancestors`.
  void add_directory(const path& directory, std::vector<path> ancestors) {
    const auto real = canonical(directory);
    if (std::ranges::find(ancestors, real) != ancestors.end()) return;
    const bool top = ancestors.empty();
    ancestors.push_back(real);
    for (const auto& entry : std::filesystem::directory_iterator(directory)) {
      const bool hidden = entry.path().filename().string().starts_with('.');
      std::error_code broken_link;
      if (entry.is_regular_file(broken_link) && !hidden) add_file(entry, state::present);
      if (entry.is_directory(broken_link) && !(hidden && top)) add_directory(entry, ancestors);
    }
  }

  void add_idx_set(const path& place) {
    const auto files = optimizers::find_idx_files(path(".") / place);
    if (!files) return add_required(place);
    for (const auto& file : *files) add_file(file, state::present);
  }

  void add_parameters(const path& model) {
    const auto folder = optimizers::transformers_folder_of(model);
    add_if_present(model / optimizers::prefer_swarm_model_file);
    if (!folder) return add_required(parameters_file(model));
    for (const auto& file : optimizers::transformers_files(*folder)) add_required(file);
  }

  void add_saved_model(const path& model) {
    const auto file = parameters_file(model);
    add_parameters(model);
    if (file.extension() == ".onnx") {
      if (const auto& beside = optimizers::modules().external_data_files) {
        for (const auto& data : beside(file)) add_if_present(data);
      }
      return;
    }
    add_if_present(file.parent_path() / optimizers::held_out_file_name);
    add_if_present(file.parent_path() / optimizers::embedder_file_name);
    add_if_present(file.parent_path() / optimizers::mappings_file_name);
    add_if_present(file.parent_path() / "run.json");  // whether the run has failed
  }

  std::map<path, local_input> files_;
  std::string named_by_;  ///< Of the path that is being added.
};

}  // namespace

messages::result<local_inputs, std::string> list_input_files(std::span<const named_path> paths) {
  input_file_list files;
  for (const auto& named : paths) {
    try {
      files.add(named);
    } catch (const std::filesystem::filesystem_error& error) {
      return messages::failure{named.named_by + ": " + error.path1().string() + ": " +
                               error.code().message()};
    } catch (const std::runtime_error& error) {
      return messages::failure{named.named_by + ": " + named.path.string() + ": " + error.what()};
    }
  }
  return files.sorted();
}

}  // namespace starling::deploy
