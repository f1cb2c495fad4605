#pragma once

#include <string>
#include <vector>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "deploy/fleet/cluster/host_progress.hpp"
#include "deploy/fleet/schedulers/kubernetes_objects.hpp"

// A run as Kubernetes objects: a headless Service, and for each host those of `kubernetes_host`.

namespace starling::deploy {

inline constexpr const char* pod_work_folder = "/work";
inline constexpr const char* pod_metrics_token_file = "metrics.token";  ///< In that folder.

/// Of the Job, the claim and the Secret of a host.
std::string object_name(const cluster_run& run, std::size_t host);
/// Selects all objects of the run.
std::string selector_of(const cluster_run& run);
std::vector<std::string> pod_addresses(const cluster_run& run);

kubernetes_object service_of(const cluster_run& run);
/// `mebibytes`: what to request unless the run says. `metrics_token`: the one among the files.
kubernetes_host host_on_kubernetes(const cluster_run& run, std::size_t host,
                                   std::uint64_t mebibytes, std::vector<archived_file> files,
                                   const std::string& metrics_token = {});

/// The pod that a Job would create, with this name.
kubernetes_object pod_of_job(const kubernetes_object& job, const std::string& name);
/// One that only mounts the host's volume for an hour, so that it can be copied.
kubernetes_object fetching_pod(const cluster_run& run, std::size_t host);

struct host_on_cluster {
  host_progress progress{};
  std::string pod{};  ///< The latest whose container has started; empty: none.
  bool has_job = false;
};

/// From the `items` of `kubectl get jobs,pods`. Throws: a JSON error where a field has another
/// type.
std::vector<host_on_cluster> read_hosts(const cluster_run& run, const kubernetes_object& items);

}  // namespace starling::deploy
