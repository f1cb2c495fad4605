#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "deploy/fleet/fleet_file.hpp"

// The folder of a run on a cluster. All functions throw runtime_error.

namespace starling::deploy {

/// `path` is the report's folder, or the one beside it.
cluster_run read_cluster_run(const std::filesystem::path& path);
bool has_cluster_run(const std::filesystem::path& path);
void write_cluster_run(const cluster_run& run);

/// Creates the folder for its owner alone, with the swarm file and the code as they are now.
void write_source(const cluster_run& run, const fleet& hosts);

/// The hosts without keys, from a swarm's text and code.
fleet fleet_of(const cluster_run& run, std::string swarm_text, std::vector<archived_file> code);

/// Gives the hosts what they lack for these addresses. Their keys stay the same.
fleet provision_at(const cluster_run& run, const std::vector<std::string>& addresses);

/// Replaces a file as a whole, and makes its folder.
void write_private_file(const std::filesystem::path& file, std::string_view content,
                        unsigned rights = 0600);

}  // namespace starling::deploy
