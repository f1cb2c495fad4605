#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::deploy {

enum class engine_kind : unsigned char { slurm, kubernetes };
inline constexpr std::array<std::string_view, 2> engine_names{"slurm", "kubernetes"};

/// For each host. 0: the engine's default.
struct host_resources {
  std::size_t cpus = 0;
  std::uint64_t mebibytes = 0;
  std::size_t gpus = 0;
};

struct kubernetes_choices {
  std::string context{};
  std::string name_space{};
  std::string image{};
  std::string claim{};  ///< Of the data; `{host}` stands for the host's name.
  std::string storage = "10Gi";
  std::string pod_template{};  ///< JSON, or empty.
};

/// One run on a cluster; docs/reference/cluster-folder.md has its stored form.
struct cluster_run {
  std::filesystem::path folder;  ///< Absolute. It is where the description was found.
  engine_kind engine = engine_kind::slurm;
  std::string name{};  ///< Of the Slurm job, and how the names of Kubernetes objects begin.
  std::vector<std::string> hosts{};
  std::vector<std::string> code{};   ///< The files in `source()` besides the swarm file.
  std::string command{};             ///< The hosts' program.
  std::vector<std::string> flags{};  ///< Further ones of `starling node`.
  std::string fingerprint{};         ///< Of all the above that decides the result.
  host_resources resources{};
  bool serves_metrics = true;
  std::vector<std::string> sbatch_options{};
  kubernetes_choices kubernetes{};
  bool is_delivered = false;  ///< Its model has been brought to the report's folder.
  /// The user has chosen the token of the metrics, so the scrape targets do not contain it.
  bool has_given_metrics_token = false;

  [[nodiscard]] std::filesystem::path file() const { return folder / "cluster.json"; }
  [[nodiscard]] std::filesystem::path source() const { return folder / "source"; }
  [[nodiscard]] std::filesystem::path keys() const { return folder / "keys"; }
  [[nodiscard]] std::filesystem::path metrics_token_file() const {
    return folder / "metrics.token";
  }
  /// A host's working folder. From Kubernetes it is a copy.
  [[nodiscard]] std::filesystem::path host_folder(std::size_t host) const {
    return folder / "hosts" / hosts[host];
  }
  [[nodiscard]] std::filesystem::path log_file(std::size_t host) const {
    return host_folder(host) / "node.log";
  }
  /// Its folder without the ending.
  [[nodiscard]] std::filesystem::path report() const {
    return std::filesystem::path(folder).replace_extension();
  }
};

/// REPORT.cluster, absolute. A path that has that ending stays as it is.
std::filesystem::path cluster_folder_of(const std::filesystem::path& report);

/// Whether a host's folder can have this name.
bool is_host_folder_name(std::string_view name);

std::string to_json(const cluster_run& run);
/// Any text gives a run, or one sentence.
messages::result<cluster_run, std::string> parse_cluster_run(std::string_view text,
                                                             const std::filesystem::path& folder);

}  // namespace starling::deploy
