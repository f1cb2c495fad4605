#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/cluster/cluster_run.hpp"

namespace starling::deploy {

/// Where a pod has the claim with the data.
inline constexpr const char* claim_mount = "/data";

struct swarm_request {
  std::filesystem::path file;
  std::vector<override_value> overrides{};
  engine_kind engine = engine_kind::slurm;
  std::string hosts{};  ///< A number, or names with commas between them; empty: as in the file.
  std::string data{};   ///< Instead of `data.path` or `script.data`.
  bool has_claim = false;
  bool has_pod_template = false;
  bool has_own_command = false;
};

struct cluster_swarm {
  /// A swarm file with only the keys that were set, and the hosts. Their addresses are stand-ins.
  /// The script has its bare name, and every other path is absolute.
  std::string text;
  swarm_options options;
  std::filesystem::path script{};  ///< Here; empty: there is none.
  std::vector<std::string> warnings{};
  /// `objective.command` as it is here, where the hosts need copies of its files; else empty.
  std::vector<std::string> command{};
};

/// The swarm as its hosts are to run it. Where the file does not say otherwise, they wait an hour
/// for each other to start, and do not train without one of them.
///
/// Errors: those of a swarm file; what a host would reject; what cannot run on a cluster; on Slurm,
///         an input that is not there.
messages::result<cluster_swarm, config_error> swarm_for_cluster(const swarm_request& request);

/// Whether two such texts give every key the same value. Release 0.5.0 also stated some defaults.
bool is_same_cluster_swarm(const std::string& text, const std::string& other);

/// Such a text with these addresses, in the order of the hosts.
messages::result<std::string, config_error> with_addresses(
    const std::string& text, const std::vector<std::string>& addresses);

/// `text` with `name` for each `{host}`.
std::string for_host(std::string text, const std::string& name);

/// How a host sees a path that the user has given on the command line.
std::filesystem::path path_on_host(const std::filesystem::path& given, engine_kind engine);

}  // namespace starling::deploy
