#pragma once

#include <filesystem>
#include <string_view>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Where a script is.
struct script_source {
  std::filesystem::path folder;  ///< Absolute. Its imports begin there.
  std::filesystem::path name;    ///< Of its file, from `folder`.
  bool is_module = false;

  [[nodiscard]] std::filesystem::path file() const { return folder / name; }
  /// A module whose package is not in `folder` is left to the interpreter, which may have it
  /// installed.
  [[nodiscard]] bool is_installed() const;
};

/// Whether it is names of Python with dots between them.
bool is_module_name(std::string_view text);

/// The file that `python -m MODULE` runs in this folder. It need not exist.
std::filesystem::path file_of_module(const std::filesystem::path& folder, std::string_view module);

/// Throws: invalid_swarm if the file is not that of the module.
script_source source_of(const std::filesystem::path& file, std::string_view module = {});
inline script_source source_of(const script_options& script) {
  return source_of(script.file, script.module);
}

}  // namespace starling::deploy
