#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "actors/knowledge/agent/sync_latency_driver.hpp"
#include "actors/knowledge/sync/measurements_driver.hpp"
#include "deploy/experiments/bench/knowledge/knowledge_groups.hpp"

namespace starling::deploy {

namespace {

/// A new folder among the temporary files, which is removed with its content.
class sync_bench_folder {
 public:
  sync_bench_folder() : path_(std::filesystem::temp_directory_path() / "starling-bench-XXXXXX") {
    if (::mkdtemp(path_.data()) != nullptr) return;
    throw std::system_error(errno, std::generic_category(), "cannot create " + path_);
  }
  sync_bench_folder(const sync_bench_folder&) = delete;
  sync_bench_folder& operator=(const sync_bench_folder&) = delete;
  ~sync_bench_folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }

  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace

std::vector<measurement> bench_log_merge(const knowledge_case& c, peer_libraries& peers) {
  const knowledge::merge_case merged;
  const auto entries = std::to_string(merged.entries);
  auto speed =
      knowledge_row("merge", "entries/s", {{"entries", static_cast<double>(merged.entries)}});
  auto size = speed;
  size.unit = "bytes per entry";
  for (std::size_t run = 0; run < c.repetitions; ++run) {
    const auto measured = knowledge::measure_merge(merged);
    speed.values.push_back(measured.entries_per_second);
    size.values = {measured.bytes_per_entry};
    peers.compare(speed, {"merge", entries, "entries_per_second"});
  }
  peers.compare(size, {"merge", entries, "bytes_per_entry"});
  return {speed, size};
}

std::vector<measurement> bench_convergence(const knowledge_case& c, peer_libraries& /*peers*/) {
  const auto measured = knowledge::measure_convergence({.agents = c.agents});
  if (!measured.converged) throw std::runtime_error("the agents' replicas did not converge");
  auto row = knowledge_row("converge", "s",
                           {{"replicas", static_cast<double>(c.agents)},
                            {"intervals", static_cast<double>(measured.intervals)},
                            {"bytes", static_cast<double>(measured.bytes)}});
  row.values = {measured.seconds};
  return {row};
}

std::vector<measurement> bench_agent_sync(const knowledge_case& c, peer_libraries& /*peers*/) {
  using knowledge::agent_transport;
  std::vector<measurement> rows;
  for (const auto transport : {agent_transport::shared_memory, agent_transport::websocket}) {
    const sync_bench_folder folder;
    const auto latency = knowledge::measure_sync_latency(transport, c.writes, folder.path());
    const auto add = [&](double links, const char* unit, double milliseconds) {
      auto row = knowledge_row("sync", unit, {{"links", links}});
      row.parameters.emplace_back(
          "transport", json_text(transport == agent_transport::websocket ? "ws" : "shm"));
      row.values = {milliseconds};
      rows.push_back(std::move(row));
    };
    add(1, "ms, median", latency.coordinator_median_ms);
    add(1, "ms, 99th percentile", latency.coordinator_p99_ms);
    add(2, "ms, median", latency.member_median_ms);
    add(2, "ms, 99th percentile", latency.member_p99_ms);
  }
  return rows;
}

}  // namespace starling::deploy
