#pragma once

#include <CLI/App.hpp>

namespace starling::deploy {

/// Adds `audit` to the command `privacy`.
void add_privacy_audit(CLI::App& privacy, int& status);

}  // namespace starling::deploy
