#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::deploy {

enum class model_use : std::uint8_t {
  predict,   ///< All its layers must be trained.
  train,     ///< Personal layers may be untrained.
  describe,  ///< It may also be the model of a failed run.
};

struct model_choice {
  std::filesystem::path path;  ///< What was named, or a personal model in it.
  std::string owner{};         ///< Of a personal model: the name of its node's data.
  std::vector<std::string> warnings{};
  std::vector<std::string> remarks{};
};

/// Decides which model `path` stands for. Whoever names a model file has asked for that file, and
/// gets at most a warning. `site`: the name or number of a node, for its personal layers.
///
/// Errors: one sentence with what to name instead, for the folder of a failed run, and for a folder
///         or a checkpoint that leaves the node open.
messages::result<model_choice, std::string> choose_model(const std::filesystem::path& path,
                                                         model_use use,
                                                         const std::string& site = {});

/// The `model_hash` that the model's file has, or else a hash of its files. Empty without any.
std::string hash_of_saved_model(const std::filesystem::path& path);

}  // namespace starling::deploy
