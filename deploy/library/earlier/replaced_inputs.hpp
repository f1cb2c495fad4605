#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

// Finds outputs that would replace an input, before anything is written.

namespace starling::deploy {

/// A file that is read, or a directory with such files.
struct input_place {
  std::string named_by;  ///< A key, a flag, or a phrase such as "the swarm file".
  std::filesystem::path path;
};

/// The swarm file, and what its keys name.
std::vector<input_place> inputs_of(const swarm_options& options);

/// Why writing the file `output` would destroy an input; empty if it would not. Of the files in a
/// directory, those of a model or a data set count. Tables there do not if `writes_table`, because
/// they may be earlier outputs.
std::string why_replaces_input(const std::filesystem::path& output,
                               std::span<const input_place> inputs, bool writes_table = false);

/// The same for moving a file or a directory away.
std::string why_holds_input(const std::filesystem::path& moved,
                            std::span<const input_place> inputs);

}  // namespace starling::deploy
