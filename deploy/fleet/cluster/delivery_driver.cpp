#include "deploy/fleet/cluster/delivery_driver.hpp"

#include <set>

#include "actors/audit/manifest/manifest.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/verify_run.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

host_outcome outcome_of(const host_progress& host) {
  using state = host_outcome::state;
  const auto now =
      host.now == host_progress::stage::succeeded ? state::succeeded
      : host.now == host_progress::stage::failed || host.now == host_progress::stage::blocked
          ? state::failed
          : state::stopped;
  host_outcome outcome;
  outcome.now = now;
  outcome.status = host.status;
  outcome.restarts = host.restarts;
  outcome.why = host.reason;
  return outcome;
}

void read_report(const fs::path& folder, const std::string& signer, fleet_result& into) {
  std::error_code missing;
  if (!exists(folder / "run.json", missing)) return;
  const auto found = verify_run(folder, {.signer = signer});
  if (!found.intact()) {
    into.outcome.why = "its report is " + std::string(to_string(found.status));
    if (!found.problems.empty())
      into.outcome.why += ": " + found.problems[0].file + ": " + found.problems[0].detail;
    return;
  }
  auto report = read_run_directory(folder);
  if (report) into.found = std::move(report->result);
  if (!report) into.outcome.why = report.error();
}

/// Returns where the files that are replaced have been kept.
fs::path copy_report(const fs::path& from, const fs::path& to) {
  const auto manifest = read_whole(from / actors::manifest_file);
  const auto present = read_whole(to / actors::manifest_file);
  fs::path kept;
  create_directories(to);
  if (!manifest || !present || *manifest != *present) {
    auto names = run_file_names();
    for (const auto& entry : fs::directory_iterator(from)) names.insert(entry.path().filename());
    // An earlier run moves as a whole, so that it still verifies.
    for (const auto& entry : fs::directory_iterator(to)) {
      if (is_unchanged_output(entry.path())) names.insert(entry.path().filename());
    }
    kept = move_aside(to, names);
  }
  copy(from, to, fs::copy_options::recursive | fs::copy_options::overwrite_existing);
  return kept;
}

}  // namespace

delivery deliver(const cluster_run& run, const std::vector<host_progress>& hosts) {
  delivery done;
  const auto provisioned = read_swarm_file(run.keys() / "swarm.yaml");
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    auto& result =
        done.results.emplace_back(fleet_result{run.hosts[i], hosts[i].place, outcome_of(hosts[i])});
    if (!provisioned || provisioned->options.hosts.list.size() != hosts.size()) continue;
    read_report(run.host_folder(i) / "report", provisioned->options.hosts.list[i].peer, result);
    if (!done.from && result.found && result.found->succeeded()) done.from = i;
  }
  if (done.from) done.kept = copy_report(run.host_folder(*done.from) / "report", run.report());
  return done;
}

}  // namespace starling::deploy
