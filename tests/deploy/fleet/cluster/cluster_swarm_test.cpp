#include "deploy/fleet/cluster/cluster_swarm.hpp"

#include <fstream>

#include <doctest/doctest.h>

#include "deploy/library/state/swarm_identity.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

constexpr auto own_tables =
    "model: {kind: softmax}\ndata: {kind: csv, path: 'sites/{host}.csv', label: y}\n";

struct swarm_folder {
  support::scratch_folder folder;

  auto adapt(const std::string& text, swarm_request request) const {
    request.file = folder.path() / "swarm.yaml";
    std::ofstream(request.file) << text;
    return swarm_for_cluster(request);
  }
  [[nodiscard]] std::string error(const std::string& text, const swarm_request& request) const {
    const auto made = adapt(text, request);
    return made ? "" : to_string(made.error());
  }
};

swarm_request on_hosts(std::string hosts, engine_kind engine = engine_kind::slurm) {
  return {.file = {}, .engine = engine, .hosts = std::move(hosts)};
}

}  // namespace

TEST_CASE_FIXTURE(swarm_folder, "nodes are dealt to hosts that wait for each other and save") {
  const auto made = adapt("swarm: {nodes: 8}\ntopology: {kind: ring}\n", on_hosts("3"));
  REQUIRE(made);
  const auto& hosts = made->options.hosts;
  REQUIRE(hosts.list.size() == 3);
  CHECK(std::tie(hosts.list[0].nodes, hosts.list[2].nodes) == std::tuple(3, 2));
  CHECK(hosts.minimum == 3);
  CHECK((hosts.needs_majority() && hosts.agree_on_model && made->options.checkpoint.automatic));
  CHECK(made->warnings.empty());
  const auto placed = read_swarm_text(*with_addresses(made->text, {"a:1", "b:1", "c:1"}), "", "/");
  CHECK(placed->options.hosts.list[1].address == "b:1");
  CHECK(swarm_identity(placed->options) == swarm_identity(made->options));
}

TEST_CASE_FIXTURE(swarm_folder, "the text that release 0.5.0 gave the hosts is the same swarm") {
  const std::string earlier = R"(swarm.nodes: 2
topology.kind: ring
checkpoint.automatic: true
hosts:
  list: [{name: host1, address: "host-0.invalid:7600", nodes: 1},
         {name: host2, address: "host-1.invalid:7600", nodes: 1}]
  minimum: 2
  agree_on_model: true
  prefer_swarm_model: true
  continue_with: majority
  start_within: 1h
  return_within: 24h
)";
  const std::string file = "topology: {kind: ring}\n";
  const auto made = adapt(file, on_hosts("2"));
  REQUIRE(made);
  CHECK(made->options.hosts.return_within == std::chrono::hours(24));
  CHECK(made->text != earlier);
  CHECK(is_same_cluster_swarm(earlier, made->text));
  CHECK_FALSE(
      is_same_cluster_swarm(earlier, adapt(file + "rounds: {max: 7}", on_hosts("2"))->text));
}

TEST_CASE_FIXTURE(swarm_folder, "what the file says of failures holds on a cluster") {
  const auto made =
      adapt("rounds: {quorum: 0.6}\nhosts: {return_within: 5min}\n", on_hosts("a,b,c"));
  REQUIRE(made);
  CHECK(made->options.nodes == 3);
  CHECK(made->options.hosts.minimum == 0);
  CHECK(made->options.hosts.return_within == std::chrono::minutes(5));
}

TEST_CASE_FIXTURE(swarm_folder,
                  "on Slurm the hosts take the names of the tables, which must exist") {
  create_directory(folder.path() / "sites");
  for (const char* name : {"west.csv", "St_Mary.csv", "notes.txt"})
    std::ofstream(folder.path() / "sites" / name) << "a,y\n";
  const auto made = adapt(own_tables, on_hosts("2"));
  REQUIRE(made);
  CHECK(made->options.hosts.list[0].name == "St_Mary");
  CHECK(made->options.nodes == 2);
  CHECK(adapt(own_tables, on_hosts("west"))->options.nodes == 1);
  CHECK(error(own_tables, on_hosts("3")).find("{host}.csv matches 2 of them") != std::string::npos);
  CHECK(error(own_tables, on_hosts("west,east")).ends_with("sites/east.csv: no such file"));
}

TEST_CASE_FIXTURE(swarm_folder, "on Kubernetes relative paths begin in the claim") {
  auto request = on_hosts("a,b", engine_kind::kubernetes);
  CHECK(error(own_tables, request).ends_with("name its claim with --claim"));
  request.has_claim = true;
  CHECK(std::get<dataset::csv>(adapt(own_tables, request)->options.data).path ==
        "/data/sites/{host}.csv");
  request.data = "it's: {host}";
  const auto scripted = adapt("script: {file: code/train.py}\n", request);
  REQUIRE(scripted);
  CHECK(scripted->options.hosts.list[1].data == "/data/it's: b");
  CHECK(scripted->script == folder.path() / "code/train.py");
  CHECK(scripted->text.find("script.file: train.py\n") != std::string::npos);
}

TEST_CASE_FIXTURE(swarm_folder, "what cannot run on a cluster is rejected with its key") {
  for (const char* hosts : {"", "0", "-1", "1001", "a,,b", "a,a", "a b", "../a"})
    CHECK_MESSAGE(error("swarm: {nodes: 2000}\n", on_hosts(hosts)).find("--hosts") == 0, hosts);
  CHECK(error("swarm: {nodes: 2}\n", on_hosts("3")).find("more hosts than nodes") !=
        std::string::npos);
  CHECK(
      error("compliance: {retention_days: 3}\n", on_hosts("2")).find("compliance.retention_days") !=
      std::string::npos);
}
