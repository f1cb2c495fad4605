#pragma once

#include <vector>

#include "deploy/config/key.hpp"

namespace starling::deploy {

/// The keys by whose values a swarm is known again by whoever met it under an earlier version:
/// first those that the first checkpoints knew, in their order, whatever they hold; then those that
/// have been added since and do not hold their default. So a new key changes no swarm that does
/// not use it. Keys that do not belong to the kinds held are left out.
std::vector<const key*> lasting_keys(const swarm_options& options);

/// Whether the first release had it.
bool was_there_first(const key& one);

/// Whether it has its base value: that of its struct, beside the same kind. Stored hashes omit base
/// values, so a better default is a row in defaults.cpp. No hash sees the edition of a file.
bool holds_default(const key& one, const swarm_options& options);

/// Whether the library has gained this key since release 45f705ae, and it holds its default.
bool is_unused_addition(const key& one, const swarm_options& options);

}  // namespace starling::deploy
