#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

namespace starling {

/// What a swarm file describes, to be changed and run: `swarm_builder(read_swarm("swarm.yaml"))
/// .build().train().run()`. `sets`: as after `--set`, "rounds.max=20". The environment is not
/// asked.
///
/// Throws: invalid_swarm, with place, key and what is accepted.
swarm_options read_swarm(const std::filesystem::path& file,
                         const std::vector<std::string>& sets = {});

/// Every effective value as a swarm file, which gives the same options when it is read. Parts that
/// are plug-ins, not options, are not in it.
///
/// Throws: std::runtime_error where the file cannot be written.
void write_swarm(const std::filesystem::path& file, const swarm_options& options);

}  // namespace starling
