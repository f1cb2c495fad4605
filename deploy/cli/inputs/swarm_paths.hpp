#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "deploy/cli/inputs/input_files.hpp"
#include "deploy/config/config_error.hpp"
#include "deploy/config/overrides.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// Returns the keys of the key table that hold paths. A field of a list's entries is named as in
/// "hosts.list.data".
std::vector<std::string> path_keys();

/// Returns how `starling run` uses one of the library's `path_keys`; none for any other key.
std::optional<path_use> use_of_path_key(std::string_view name);

/// Returns the paths that a swarm file and its overrides name, with `{node}` and `{host}` filled
/// in. The path keys that a program has added count as `if_present`.
///
/// Errors: those of `read_swarm_file`.
messages::result<std::vector<named_path>, config_error> swarm_paths(
    const std::filesystem::path& file, std::span<const override_value> overrides);

}  // namespace starling::deploy
