#include "deploy/fleet/schedulers/memory_requests.hpp"

#include <algorithm>

#include "actors/core/swarm/memory_forecast.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::deploy {

namespace {

constexpr std::uint64_t unknown_request_mebibytes = 512;

/// A quarter more covers the error of the estimate.
std::uint64_t request_for(std::uint64_t peak_bytes) {
  constexpr std::uint64_t step_mebibytes = 64;
  const std::uint64_t mebibytes = (peak_bytes + peak_bytes / 4) >> 20U;
  return (mebibytes / step_mebibytes + 1) * step_mebibytes;
}

std::size_t threads_worth_having(const swarm_options& swarm) {
  constexpr std::size_t threads_max = 64;
  std::size_t nodes = 1;
  for (const auto& host : swarm.hosts.list) nodes = std::max(nodes, host.nodes);
  const auto optimizer = optimizers::local_optimizer(swarm.strategy);
  const std::size_t parts = optimizer ? optimizers::work_of(*optimizer).micro_batches : 1;
  return std::min(threads_max, nodes * parts);
}

memory_requests requests_by_forecast(const swarm_options& swarm, bool data_elsewhere) {
  const auto forecast = actors::forecast_memory(
      swarm, plug_ins_for(swarm),
      {.threads = threads_worth_having(swarm), .data_elsewhere = data_elsewhere});
  if (forecast.hosts.size() != swarm.hosts.list.size()) {
    throw invalid_swarm("hosts.list", "it does not match the swarm's nodes or topology");
  }
  memory_requests requests;
  for (std::size_t i = 0; i < forecast.hosts.size(); ++i) {
    requests.mebibytes[swarm.hosts.list[i].name] = request_for(forecast.hosts[i].peak());
  }
  if (!forecast.left_out.empty()) {
    requests.warning = "the memory requests do not count " + forecast.left_out + "; add that";
  }
  return requests;
}

}  // namespace

memory_requests request_memory(const swarm_options& swarm) {
  std::string problem;
  for (const bool data_elsewhere : {false, true}) {
    try {
      return requests_by_forecast(swarm, data_elsewhere);
    } catch (const invalid_swarm& error) {
      problem = error.key() + ": " + error.what();
    }
  }
  memory_requests requests;
  for (const auto& host : swarm.hosts.list) {
    requests.mebibytes[host.name] = unknown_request_mebibytes;
  }
  requests.warning = "each host requests " + std::to_string(unknown_request_mebibytes) +
                     " MiB, because its memory cannot be estimated here (" + problem + ")";
  return requests;
}

}  // namespace starling::deploy
