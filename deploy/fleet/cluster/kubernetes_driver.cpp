#include <algorithm>
#include <map>
#include <stdexcept>

#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/cluster/cluster_swarm.hpp"
#include "deploy/fleet/cluster/engine.hpp"
#include "deploy/fleet/cluster/kubernetes_run.hpp"
#include "deploy/fleet/cluster/tool_driver.hpp"
#include "deploy/fleet/schedulers/memory_requests.hpp"
#include "deploy/fleet/schedulers/start_files.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/state/token_file_driver.hpp"

namespace starling::deploy {

namespace {

using object = kubernetes_object;

std::vector<std::string> kubectl_words(const kubernetes_choices& cluster,
                                       const std::vector<std::string>& words) {
  std::vector<std::string> all{"kubectl"};
  if (!cluster.context.empty()) all.push_back("--context=" + cluster.context);
  if (!cluster.name_space.empty()) all.push_back("--namespace=" + cluster.name_space);
  all.insert(all.end(), words.begin(), words.end());
  return all;
}

std::string as_list(const std::vector<object>& items) {
  return object{{"apiVersion", "v1"}, {"kind", "List"}, {"items", items}}.dump();
}

class kubernetes final : public engine {
 public:
  explicit kubernetes(cluster_run run) : run_(std::move(run)), seen_(run_.hosts.size()) {}

  [[nodiscard]] std::string plan(const fleet& hosts) const override {
    auto all = objects(hosts);
    for (auto& one : all) {
      if (one["kind"] == "Secret") one["data"] = "the swarm file, the code and new keys";
    }
    return "kubectl apply --server-side gets:\n\n" + to_yaml(all);
  }

  void check(const fleet& hosts) override {
    std::vector<std::string> claims{"get", "persistentvolumeclaims", "--output=name", "--"};
    for (const auto& name : run_.hosts) claims.push_back(for_host(run_.kubernetes.claim, name));
    if (!run_.kubernetes.claim.empty()) kubectl(claims);
    // A Job is admitted even if none of its pods would be.
    auto job = objects(hosts).back();
    job["metadata"]["name"] = run_.name + "-check";
    kubectl({"create", "--dry-run=server", "--filename=-"},
            as_list({job, pod_of_job(job, run_.name + "-check")}));
  }

  void submit() override {
    const auto all = as_list(
        objects(provision_at(run_, pod_addresses(run_)), stored_token(run_.metrics_token_file())));
    kubectl({"delete", "jobs,pods", selector(), "--cascade=foreground"});
    kubectl({"apply", "--server-side", "--force-conflicts", "--filename=-"}, all);
  }

  std::vector<host_progress> look() override {
    const auto found =
        kubectl({"get", "jobs,pods", selector(), "--output=json", "--request-timeout=60s"});
    seen_ = read_hosts(run_, object::parse(found).at("items"));
    std::vector<host_progress> hosts;
    for (const auto& one : seen_) hosts.push_back(one.progress);
    return hosts;
  }

  /// The server takes a time in whole seconds, so lines come again, and are known by their stamps.
  std::string read_log(std::size_t host) override {
    const auto& pod = seen_[host].pod;
    if (pod.empty()) return {};
    const bool is_first = last_stamps_.empty();
    auto& last = last_stamps_[pod];
    std::vector<std::string> words{"logs", pod, "--container=starling", "--timestamps"};
    if (!last.empty() || is_first) words.push_back(is_first ? "--tail=20" : "--since-time=" + last);
    std::string text;
    try {
      text = kubectl(words);
    } catch (const std::runtime_error&) {
      return {};  // the pod has just been deleted
    }
    std::string fresh;
    const auto before = last;
    for (const auto& line : take_lines(text)) {
      const auto stamp = line.substr(0, line.find(' '));
      if (stamp <= before || stamp.size() == line.size() || !stamp.ends_with('Z')) continue;
      fresh += line.substr(stamp.size() + 1) + '\n';
      last = std::max(last, stamp);
    }
    return fresh;
  }

  /// A Job that has ended stays, with its pod and its log.
  void stop() override {
    look();
    std::vector<std::string> words{"delete", "jobs", "--cascade=foreground", "--ignore-not-found"};
    const auto without_names = words.size();
    for (std::size_t i = 0; i < seen_.size(); ++i) {
      save_log(i);
      if (!seen_[i].progress.has_ended()) words.push_back(object_name(run_, i));
    }
    if (words.size() > without_names) kubectl(words);
  }

  void fetch() override {
    constexpr std::size_t pods_at_once = 16;
    for (std::size_t first = 0; first < run_.hosts.size(); first += pods_at_once)
      fetch_from(first, std::min(first + pods_at_once, run_.hosts.size()));
  }

  void remove() override {
    kubectl({"delete", "jobs,pods,services,secrets,persistentvolumeclaims", selector(),
             "--wait=false"});
  }

 private:
  std::string kubectl(const std::vector<std::string>& words, std::string_view input = {}) const {
    return run_tool(kubectl_words(run_.kubernetes, words), input);
  }
  [[nodiscard]] std::string selector() const { return "--selector=" + selector_of(run_); }

  /// A plan and a check have no token yet.
  [[nodiscard]] std::vector<object> objects(const fleet& hosts,
                                            const std::string& metrics_token = "TOKEN") const {
    constexpr std::uint64_t mebibytes_of_python = 1024;
    const auto memory = request_memory(hosts.swarm);
    std::vector<object> all{service_of(run_)};
    std::vector<archived_file> more;
    if (run_.serves_metrics) more.push_back({pod_metrics_token_file, metrics_token + '\n'});
    for (std::size_t i = 0; i < run_.hosts.size(); ++i) {
      const auto& host = hosts.hosts[i];
      const auto mebibytes = std::max(memory.mebibytes.at(host.name),
                                      hosts.swarm.script.enabled() ? mebibytes_of_python : 0);
      const auto own = objects_of(host_on_kubernetes(
          run_, i, mebibytes, start_files(hosts, host, false, more), metrics_token));
      all.insert(all.end(), own.begin(), own.end());
    }
    return all;
  }

  void save_log(std::size_t host) const {
    if (seen_[host].pod.empty()) return;
    std::string log;
    try {
      log = kubectl({"logs", seen_[host].pod, "--container=starling"});
    } catch (const std::runtime_error& error) {
      log = std::string("the log could not be read: ") + error.what() + '\n';
    }
    keep_earlier_file(run_.log_file(host), log);
    write_private_file(run_.log_file(host), log);
  }

  /// kubectl cannot copy from a pod that has ended.
  void fetch_from(std::size_t first, std::size_t end) const {
    const auto fetchers = selector() + ",app.kubernetes.io/component=fetch";
    std::vector<object> pods;
    for (auto i = first; i < end; ++i) pods.push_back(fetching_pod(run_, i));
    kubectl({"delete", "pods", fetchers});
    kubectl({"create", "--filename=-"}, as_list(pods));
    kubectl({"wait", "pods", fetchers, "--for=condition=Ready", "--timeout=15m"});
    for (auto i = first; i < end; ++i) copy_folder(i);
    kubectl({"delete", "pods", fetchers, "--wait=false"});
  }

  /// `kubectl cp` would stumble over `lost+found`, and over a colon in the local path.
  void copy_folder(std::size_t host) const {
    const auto copy = run_.host_folder(host);
    remove_all(copy / "report");
    create_directories(copy);
    const auto archive = copy / ".fetched.tar";
    std::vector<std::string> words{"sh", "-c", R"("$@" >"$0")", archive};
    const auto packing = kubectl_words(
        run_.kubernetes, {"exec", object_name(run_, host) + "-fetch", "--", "tar", "-cf", "-", "-C",
                          pod_work_folder, "--exclude=./lost+found", "."});
    words.insert(words.end(), packing.begin(), packing.end());
    run_tool(words);
    run_tool({"sh", "-c", R"(cd "$0" && tar -xof .fetched.tar --no-overwrite-dir)", copy});
    std::filesystem::remove(archive);
  }

  cluster_run run_;
  std::vector<host_on_cluster> seen_;
  std::map<std::string, std::string> last_stamps_;  ///< By pod.
};

}  // namespace

std::unique_ptr<engine> kubernetes_engine(const cluster_run& run) {
  return std::make_unique<kubernetes>(run);
}

void pin_kubernetes_context(kubernetes_choices& choices) {
  std::string view;
  try {
    view = run_tool(kubectl_words(choices, {"config", "view", "--minify", "--output=json"}));
  } catch (const std::runtime_error&) {
    return;  // inside a pod there is no context; any other fault shows with the next call
  }
  const auto found = object::parse(view, nullptr, false);
  if (!found.is_object()) return;
  if (choices.context.empty()) choices.context = found.value("current-context", "");
  if (choices.name_space.empty())
    choices.name_space =
        found.value(object::json_pointer("/contexts/0/context/namespace"), "default");
}

}  // namespace starling::deploy
