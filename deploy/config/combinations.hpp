#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

// Where the compatibility table (actors/core/compatibility) meets the table of keys.

namespace starling::deploy {

/// The keys that do not have their default, among those that `pattern` names: one key, or
/// "section.*" with its subsections.
std::vector<std::string> keys_set(const swarm_options& options, std::string_view pattern);

/// The compatibility table as a section of the reference.
std::string combinations_markdown();

}  // namespace starling::deploy
