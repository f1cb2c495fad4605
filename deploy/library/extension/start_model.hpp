#pragma once

#include <filesystem>

#include "actors/plan/plug_ins.hpp"
#include "actors/plan/swarm_options.hpp"

namespace starling::deploy {

/// Makes all nodes begin with the model in a report folder or a model.safetensors: `--start-from`.
/// Programs of `strategy.kind: process` get its numbers in the order of the file.
///
/// Throws: invalid_swarm where it cannot be read or does not fit; for a model of the library when
/// the swarm is prepared, for a program when that has started.
void start_from_model(const std::filesystem::path& path, const swarm_options& options,
                      actors::plug_ins& own);

}  // namespace starling::deploy
