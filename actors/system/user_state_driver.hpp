#pragma once

#include <cstdlib>
#include <filesystem>

namespace starling::actors {

/// Returns `starling` in `$XDG_STATE_HOME` or `~/.local/state`, which may not exist yet. Empty
/// without a home.
inline std::filesystem::path user_state_folder() {
  if (const char* state = std::getenv("XDG_STATE_HOME"); state != nullptr && *state == '/')
    return std::filesystem::path(state) / "starling";
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home != '/') return {};
  return std::filesystem::path(home) / ".local/state/starling";
}

}  // namespace starling::actors
