#pragma once

#include <CLI/App.hpp>

namespace starling::deploy {

/// Adds `simulate` to `starling job`.
void add_job_simulate(CLI::App& jobs);

}  // namespace starling::deploy
