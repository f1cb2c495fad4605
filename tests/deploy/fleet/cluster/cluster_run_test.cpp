#include "deploy/fleet/cluster/cluster_run.hpp"

#include <doctest/doctest.h>

#include "deploy/fleet/cluster/kubernetes_run.hpp"
#include "deploy/report/run_directory.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

std::string stored_sample() {
  return *read_whole(support::source_folder() / "tests/fuzz/seeds/cluster_run/version_1");
}

cluster_run sample_run() {
  return *parse_cluster_run(stored_sample(), "/w/run.cluster");
}

host_progress progress_after(const char* job_status, const char* pod_status) {
  auto items = kubernetes_object::parse(
      R"([{"kind": "Job", "metadata": {"name": "starling-trial-0a1b2c3d-1"}},
          {"kind": "Pod", "metadata": {"labels": {"job-name": "starling-trial-0a1b2c3d-1"}}}])");
  items[0]["status"] = kubernetes_object::parse(job_status);
  items[1]["status"]["containerStatuses"][0] = {{"name", "starling"},
                                                {"state", kubernetes_object::parse(pod_status)}};
  const auto hosts = read_hosts(sample_run(), items);
  CHECK(hosts[0].progress.now == host_progress::stage::stopped);
  return hosts[1].progress;
}

}  // namespace

TEST_CASE("version 1 of a run's description is read, and written again") {
  const auto run = sample_run();
  CHECK(run.engine == engine_kind::kubernetes);
  CHECK(run.log_file(1) == "/w/run.cluster/hosts/St_Mary/node.log");
  CHECK(run.report() == "/w/run");
  CHECK(kubernetes_object::parse(to_json(run)) == kubernetes_object::parse(stored_sample()));
  CHECK(cluster_folder_of("/w/run.2/") == "/w/run.2.cluster");
  CHECK(cluster_folder_of("/w/run.cluster") == "/w/run.cluster");
}

TEST_CASE("a damaged description is rejected with its path") {
  for (const auto& [from, to] : {std::pair{"north", "../up"},
                                 {"\"version\": 1", "\"version\": 2"},
                                 {"train.py", "/etc/x"},
                                 {"starling-trial", "a,b"},
                                 {"\"cpus\"", "\"x\""}}) {
    auto text = stored_sample();
    text.replace(text.find(from), std::string_view(from).size(), to);
    const auto run = parse_cluster_run(text, "/w/run.cluster");
    REQUIRE_FALSE(run);
    CHECK(run.error().starts_with("/w/run.cluster/cluster.json: "));
  }
}

TEST_CASE("a pod has its host's own claim, resources and template") {
  const auto job = objects_of(host_on_kubernetes(sample_run(), 1, 64, {})).back();
  const auto pod = pod_of_job(job, "p");
  const auto& container = pod["spec"]["containers"][0];
  CHECK(pod["spec"]["volumes"].back()["persistentVolumeClaim"]["claimName"] == "tables-St_Mary");
  CHECK(pod["spec"]["priorityClassName"] == "low");
  CHECK(pod["metadata"]["labels"]["starling-host"] == "st-mary");
  CHECK(container["resources"]["limits"]["nvidia.com/gpu"] == 1);
  CHECK(container["resources"]["requests"]["memory"] == "4096Mi");
  CHECK(fetching_pod(sample_run(), 1).dump().find("nvidia") == std::string::npos);
}

TEST_CASE("a host has failed only when its Job has") {
  using stage = host_progress::stage;
  CHECK(progress_after("{}", R"({"running": {}})").now == stage::running);
  CHECK(progress_after("{}", R"({"terminated": {"exitCode": 75}})").now == stage::queued);
  CHECK(progress_after("{}", R"({"waiting": {"reason": "ImagePullBackOff"}})").now ==
        stage::blocked);
  const auto killed =
      progress_after(R"({"failed": 4, "conditions": [{"type": "Failed", "status": "True"}]})",
                     R"({"terminated": {"exitCode": 137, "reason": "OOMKilled"}})");
  CHECK(killed == host_progress{stage::failed, "", "out of memory", 137, 3});
}
