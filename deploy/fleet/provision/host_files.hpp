#pragma once

// The files that `starling provision` writes.

#include <array>
#include <filesystem>

#include "actors/network/membership/host_lists.hpp"

namespace starling::deploy {

inline constexpr unsigned owner_only = 0600;
inline constexpr unsigned everybody_reads = 0644;
inline constexpr unsigned everybody_runs = 0755;

/// What a host's folder may have, and who may read it; the order is that of an archive.
struct host_file {
  const char* name;
  unsigned rights;
};
inline constexpr std::array host_files = {
    host_file{"swarm.yaml", everybody_reads},   host_file{actors::host_lists_file, everybody_reads},
    host_file{"start.sh", everybody_runs},      host_file{"node.key", owner_only},
    host_file{"node.key.pub", everybody_reads}, host_file{"certificate.pem", everybody_reads},
    host_file{"tls.key.pem", owner_only},       host_file{"authority.pem", everybody_reads},
};
inline constexpr const char* organiser_key_name = "organiser.key";
inline constexpr std::array beside_hosts = {
    "authority.pem",    "authority.key.pem", "swarm.yaml",           "fleet.yaml",
    organiser_key_name, "organiser.key.pub", actors::host_lists_file};

/// The path of `file` from the folder of the swarm file; empty if it is outside that folder.
inline std::filesystem::path path_below(const std::filesystem::path& swarm_file,
                                        const std::filesystem::path& file) {
  auto path = absolute(file).lexically_normal().lexically_relative(
      absolute(swarm_file).lexically_normal().parent_path());
  if (!path.empty() && *path.begin() == "..") path.clear();
  return path;
}

}  // namespace starling::deploy
