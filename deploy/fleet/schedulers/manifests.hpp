#pragma once

#include "deploy/fleet/fleet_file.hpp"
#include "deploy/fleet/provision/tar_archive.hpp"
#include "deploy/fleet/schedulers/memory_requests.hpp"

// Files that hand a fleet or a task to others who start processes. All throw std::runtime_error.

namespace starling::deploy {

/// A Containerfile, and for each host NAME a folder with its keys and a `start` script,
/// starling-NAME.service, and NAME.yaml for Kubernetes.
std::vector<archived_file> service_files(const fleet& f, const std::string& image,
                                         const memory_requests& memory);

/// A task in so many shards. Each runs `command` and `--shard` with its number.
struct batch_task {
  std::vector<std::string> command;
  std::size_t shards;
  std::uint64_t memory_mb;
  std::uint64_t seconds;
};
/// A job array; the files that it names are where all nodes see them.
std::string slurm_script(const batch_task& task);
/// Why a cluster with default settings would reject that array; empty where it would not.
std::string slurm_warning(const batch_task& task);
/// An indexed Job, with `files` in its working folder; at most 1 MB.
std::string kubernetes_job(const batch_task& task, const std::vector<archived_file>& files,
                           const std::string& image);

/// A process that stays up, with all its state in one folder.
struct standing_service {
  std::string name;
  std::string command;         ///< The words between `starling` and the folder.
  std::string port{};          ///< Where it serves HTTPS; empty: it only dials out.
  std::string listen{};        ///< HOST:PORT, if not that port on all addresses.
  bool isolates_code = false;  ///< With bubblewrap.
  bool runs_code = false;      ///< It then needs the GPUs' device files.
};

std::string standing_unit(const standing_service& service, const std::string& program,
                          const std::string& folder, unsigned user);

/// `files` are copied to its volume if they are missing there; site.yaml always is.
std::string standing_manifests(const standing_service& service,
                               const std::vector<archived_file>& files, const std::string& image);

}  // namespace starling::deploy
