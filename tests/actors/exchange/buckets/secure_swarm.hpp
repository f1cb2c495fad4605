#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_setup_driver.hpp"
#include "tests/actors/small_swarm.hpp"

// A `small_swarm` with secure aggregation. Node i adds 3 * 2^i / 1024 in every round, so that a
// mean of three or four updates is exact and tells whose they are.

namespace secure_swarm {

using namespace small_swarm;
using messages::bucket_packet;

inline constexpr std::uint8_t steps = 5;

inline float change_of(std::uint32_t node) {
  return static_cast<float>(3U << node) / 1024;
}

inline float mean_change(const std::vector<std::uint32_t>& nodes) {
  float sum = 0;
  for (const auto node : nodes) sum += change_of(node);
  return sum / static_cast<float>(nodes.size());
}

inline std::shared_ptr<actors::plan> secure_plan(const topology::options& graph, std::size_t nodes,
                                                 std::uint64_t rounds,
                                                 secure_aggregation_options how = {}) {
  auto run = plan_of(graph, nodes, rounds);
  how.enabled = true;
  run->options.secure_aggregation = how;
  if (run->graph->aggregators() == 0) run->options.coordination.mode = coordination_mode::vote;
  run->strategies = [](node_id id) {
    return std::make_unique<keeper>(0.0F, change_of(id.value), 1000 + id.value);
  };
  run->initial = number(0);
  actors::add_buckets(*run);
  return run;
}

inline const bucket_packet* packet_in(const letter& message) {
  return std::get_if<bucket_packet>(&message.what);
}

/// Loses all packets of `node` from `step` of round 1 on.
inline auto silent_from(std::uint32_t node, std::uint8_t step) {
  return [=](const letter& message) {
    const auto* packet = packet_in(message);
    return packet != nullptr && message.from.value == node && packet->round.value == 1 &&
           packet->step >= step;
  };
}

/// The report with which `member` closed a round.
inline member_report closing(const swarm& all, std::size_t member, std::uint64_t round) {
  for (const auto& report : all.reports_of(static_cast<std::uint32_t>(member))) {
    if (report.round.value == round && report.what == member_report::kind::closed) return report;
  }
  FAIL("member ", member, " has not closed round ", round);
  return {};
}

inline void run_through(swarm& all) {
  all.start();
  REQUIRE(all.run());
}

}  // namespace secure_swarm
