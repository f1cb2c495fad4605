#include "deploy/fleet/cluster/kubernetes_run.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "deploy/fleet/cluster/cluster_swarm.hpp"

namespace starling::deploy {

namespace {

using object = kubernetes_object;

constexpr int pod_port = 7600;
constexpr int pod_metrics_port = 9464;
constexpr const char* run_label = "app.kubernetes.io/instance";
constexpr const char* role_label = "app.kubernetes.io/component";

object labels_of(const cluster_run& run, const char* role) {
  return {{"app.kubernetes.io/name", "starling"}, {run_label, run.name}, {role_label, role}};
}

object resources_of(const host_resources& asked, std::uint64_t estimate) {
  const auto memory = std::to_string(asked.mebibytes > 0 ? asked.mebibytes : estimate) + "Mi";
  object resources{
      {"requests",
       {{"cpu", std::to_string(std::max<std::size_t>(asked.cpus, 1))}, {"memory", memory}}}};
  if (asked.mebibytes > 0) resources["limits"]["memory"] = memory;
  if (asked.gpus > 0) resources["limits"]["nvidia.com/gpu"] = asked.gpus;
  return resources;
}

object variable(const char* name, const std::string& value) {
  return {{"name", name}, {"value", value}};
}

/// What a pod on the pods' own network needs besides the plain form.
object pod_additions(const cluster_run& run, std::size_t host, std::uint64_t mebibytes,
                     const std::string& metrics_token) {
  const auto threads = std::to_string(std::max<std::size_t>(run.resources.cpus, 1));
  object container{{"resources", resources_of(run.resources, mebibytes)}};
  container["env"] = {variable("HOME", "/tmp"), variable("USER", "starling"),
                      variable("OMP_NUM_THREADS", threads)};
  container["ports"].push_back({{"name", "swarm"}, {"containerPort", pod_port}});
  container["volumeMounts"] = {{{"name", "tmp"}, {"mountPath", "/tmp"}},
                               {{"name", "shm"}, {"mountPath", "/dev/shm"}}};
  object pod;
  pod["metadata"]["annotations"]["starling-host"] = run.hosts[host];
  auto& spec = pod["spec"];
  spec["hostname"] = "host-" + std::to_string(host);
  spec["subdomain"] = run.name;
  spec["volumes"] = {{{"name", "tmp"}, {"emptyDir", object::object()}},
                     {{"name", "shm"}, {"emptyDir", {{"medium", "Memory"}}}}};
  if (!run.kubernetes.claim.empty()) {
    const auto claim = for_host(run.kubernetes.claim, run.hosts[host]);
    spec["volumes"].push_back(
        {{"name", "data"}, {"persistentVolumeClaim", {{"claimName", claim}, {"readOnly", true}}}});
    container["volumeMounts"].push_back(
        {{"name", "data"}, {"mountPath", claim_mount}, {"readOnly", true}});
  }
  if (run.serves_metrics) {
    container["ports"].push_back({{"name", "metrics"}, {"containerPort", pod_metrics_port}});
    pod["metadata"]["annotations"].update(
        {{"prometheus.io/scrape", "true"},
         {"prometheus.io/port", std::to_string(pod_metrics_port)}});
    if (!run.has_given_metrics_token)
      pod["metadata"]["annotations"]["prometheus.io/param_token"] = metrics_token;
  }
  container["name"] = "starling";
  pod["spec"]["containers"].push_back(std::move(container));
  if (!run.kubernetes.pod_template.empty())
    merge_template(pod, object::parse(run.kubernetes.pod_template));
  return pod;
}

object field_at(const object& from, const char* pointer) {
  const object::json_pointer at(pointer);
  return from.contains(at) ? from.at(at) : object();
}

std::string text_at(const object& from, const char* pointer) {
  const auto found = field_at(from, pointer);
  return found.is_string() ? found.get<std::string>() : "";
}

object host_container_state(const object& pod) {
  for (const auto& one : field_at(pod, "/status/containerStatuses")) {
    if (text_at(one, "/name") == "starling") return field_at(one, "/state");
  }
  return nullptr;
}

void read_pod(const object& pod, host_on_cluster& into) {
  static const std::set<std::string> lasting{"ImagePullBackOff", "InvalidImageName",
                                             "ErrImageNeverPull", "CreateContainerConfigError"};
  auto& host = into.progress;
  const auto state = host_container_state(pod);
  host.place = text_at(pod, "/spec/nodeName");
  host.reason.clear();
  host.status.reset();
  host.now =
      state.contains("running") ? host_progress::stage::running : host_progress::stage::queued;
  if (state.contains("running") || state.contains("terminated"))
    into.pod = text_at(pod, "/metadata/name");
  if (state.contains("terminated")) {
    host.status = state["terminated"].value("exitCode", 0);
    if (text_at(state, "/terminated/reason") == "OOMKilled") host.reason = "out of memory";
    if (host.reason.empty()) host.reason = text_at(state, "/terminated/message");
    if (host.status == 0) host.now = host_progress::stage::succeeded;
  }
  if (state.contains("waiting")) host.reason = text_at(state, "/waiting/message");
  if (lasting.contains(text_at(state, "/waiting/reason"))) host.now = host_progress::stage::blocked;
  for (const auto& condition : field_at(pod, "/status/conditions")) {
    const auto type = text_at(condition, "/type");
    const bool holds = text_at(condition, "/status") == "True";
    if ((type == "PodScheduled" && !holds) || (type == "DisruptionTarget" && holds))
      host.reason = text_at(condition, "/message");
  }
}

void read_job(const object& job, host_progress& host) {
  const auto failures = field_at(job, "/status/failed");
  host.restarts = failures.is_number_unsigned() ? failures.get<std::size_t>() : 0;
  for (const auto& condition : field_at(job, "/status/conditions")) {
    if (text_at(condition, "/status") != "True") continue;
    const auto type = text_at(condition, "/type");
    if (type == "Complete") host.now = host_progress::stage::succeeded;
    if (type != "Failed") continue;
    host.now = host_progress::stage::failed;
    host.restarts -= std::min<std::size_t>(host.restarts, 1);
    if (!host.status) host.reason = text_at(condition, "/message");
  }
}

}  // namespace

std::string object_name(const cluster_run& run, std::size_t host) {
  return run.name + '-' + std::to_string(host);
}

std::string selector_of(const cluster_run& run) {
  return std::string(run_label) + '=' + run.name;
}

std::vector<std::string> pod_addresses(const cluster_run& run) {
  std::vector<std::string> all;
  while (all.size() < run.hosts.size())
    all.push_back("host-" + std::to_string(all.size()) + '.' + run.name + ':' +
                  std::to_string(pod_port));
  return all;
}

object service_of(const cluster_run& run) {
  const auto labels = labels_of(run, "host");
  return {
      {"apiVersion", "v1"},
      {"kind", "Service"},
      {"metadata", {{"name", run.name}, {"labels", labels}}},
      {"spec", {{"clusterIP", "None"}, {"publishNotReadyAddresses", true}, {"selector", labels}}}};
}

kubernetes_host host_on_kubernetes(const cluster_run& run, std::size_t host,
                                   std::uint64_t mebibytes, std::vector<archived_file> files,
                                   const std::string& metrics_token) {
  constexpr std::size_t label_max = 63;
  kubernetes_host made{object_name(run, host), object_name(run, host), std::move(files),
                       run.kubernetes.image,   pod_work_folder,        run.kubernetes.storage};
  made.flags = {"--listen", "0.0.0.0:" + std::to_string(pod_port)};
  if (run.serves_metrics)
    made.flags.insert(made.flags.end(), {"--metrics", "0.0.0.0:" + std::to_string(pod_metrics_port),
                                         "--metrics-token-file", pod_metrics_token_file});
  made.restarts_max = cluster_restarts_max;
  made.final_statuses = {1, 2, 126, 127};
  made.labels = labels_of(run, "host");
  made.labels["starling-host"] = kubernetes_name(run.hosts[host], label_max);
  made.pod = pod_additions(run, host, mebibytes, metrics_token);
  return made;
}

object pod_of_job(const object& job, const std::string& name) {
  object pod{{"apiVersion", "v1"}, {"kind", "Pod"}};
  pod.update(job.at("spec").at("template"));
  pod["metadata"]["name"] = name;
  return pod;
}

object fetching_pod(const cluster_run& run, std::size_t host) {
  const auto job = objects_of(host_on_kubernetes(run, host, 0, {})).back();
  auto pod = pod_of_job(job, object_name(run, host) + "-fetch");
  pod["metadata"].erase("annotations");
  pod["metadata"]["labels"].update(labels_of(run, "fetch"));
  auto& spec = pod["spec"];
  for (const char* key : {"hostname", "subdomain", "initContainers", "resourceClaims"})
    spec.erase(key);
  spec["terminationGracePeriodSeconds"] = 0;
  spec["volumes"] = object::array(
      {{{"name", "work"}, {"persistentVolumeClaim", {{"claimName", object_name(run, host)}}}}});
  const auto own = spec["containers"][0];
  const object little{{"cpu", "10m"}, {"memory", "32Mi"}};
  object container{
      {"name", "starling"},
      {"image", own.at("image")},
      {"command", object::array({"sleep", "3600"})},
      {"resources", {{"requests", little}, {"limits", {{"cpu", "1"}, {"memory", "256Mi"}}}}},
      {"securityContext", own.value("securityContext", object::object())}};
  if (own.contains("imagePullPolicy")) container["imagePullPolicy"] = own["imagePullPolicy"];
  container["volumeMounts"].push_back({{"name", "work"}, {"mountPath", pod_work_folder}});
  spec["containers"] = object::array({container});
  return pod;
}

std::vector<host_on_cluster> read_hosts(const cluster_run& run, const object& items) {
  std::map<std::string, const object*> jobs;
  std::map<std::string, std::multimap<std::string, const object*>> pods;  // by Job, then by time
  for (const auto& item : items) {
    if (text_at(item, "/kind") == "Job") jobs[text_at(item, "/metadata/name")] = &item;
    if (text_at(item, "/kind") != "Pod") continue;
    pods[text_at(item, "/metadata/labels/job-name")].emplace(
        text_at(item, "/metadata/creationTimestamp"), &item);
  }
  std::vector<host_on_cluster> hosts(run.hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto job = jobs.find(object_name(run, i));
    if (job == jobs.end()) continue;
    hosts[i].has_job = true;
    hosts[i].progress.now = host_progress::stage::queued;
    for (const auto& entry : pods[job->first]) read_pod(*entry.second, hosts[i]);
    read_job(*job->second, hosts[i].progress);
  }
  return hosts;
}

}  // namespace starling::deploy
