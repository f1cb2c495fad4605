#pragma once

#include <CLI/App.hpp>

namespace starling::deploy {

/// Adds `invite` and `ban` to the command `job`.
void add_worker_admission_commands(CLI::App& jobs);

}  // namespace starling::deploy
