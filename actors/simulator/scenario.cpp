#include "actors/simulator/scenario.hpp"

#include <array>
#include <set>

namespace starling::actors {

std::string_view to_string(host_fault::kind what) {
  constexpr auto names = std::to_array<std::string_view>(
      {"host_restart", "host_resume", "host_kill", "host_leave", "host_suspend", "host_partition",
       "full_disk", "ban", "clock_jump", "host_stop", "host_move", "host_replace", "host_add",
       "host_remove"});
  return names[static_cast<std::size_t>(what)];
}

std::vector<std::string> faults_of(const scenario& drawn) {
  const auto& o = drawn.options;
  std::set<std::string> names;
  const auto add_if = [&](bool present, const char* name) {
    if (present) names.emplace(name);
  };
  add_if(o.emulate.loss > 0, "loss");
  add_if(o.emulate.duplicate > 0, "duplication");
  add_if(o.emulate.reorder > 0, "reordering");
  add_if(o.emulate.latency.count() > 0 || o.emulate.jitter.count() > 0, "delay");
  add_if(!o.emulate.partitions.empty(), "partition");
  add_if(o.faults.slow > 0 && o.faults.work.count() > 0, "slow_node");
  add_if(o.faults.absent > 0 || !o.faults.absences.empty(), "absence");
  add_if(!o.faults.crashes.empty(), "crash_in_round");
  add_if(!drawn.message_crashes.empty(), "crash_on_message");
  add_if(o.adversaries.count > 0, "byzantine");
  add_if(o.checkpoint.every > 0 && !drawn.on_hosts(), "resume");
  add_if(drawn.replay_rate > 0, "replay");
  add_if(drawn.loses_ledger, "lost_ledger");
  add_if(!drawn.sites.empty(), "slow_links");
  for (const auto& fault : drawn.host_faults) names.emplace(to_string(fault.what));
  return {names.begin(), names.end()};
}

std::vector<std::string> faults_outside_file(const scenario& drawn) {
  std::vector<std::string> lines;
  for (const auto& crash : drawn.message_crashes) {
    lines.push_back("crash_on_message: node " + std::to_string(crash.node.value) +
                    " at its message " + std::to_string(crash.message));
  }
  for (const auto& fault : drawn.host_faults) {
    auto& line = lines.emplace_back(to_string(fault.what));
    line.append(": host ").append(drawn.options.hosts.list[fault.host].name);
    line.append(" at ").append(std::to_string(fault.at.count())).append("ms");
    if (fault.what == host_fault::kind::kill) continue;
    line.append(" for ").append(std::to_string(fault.length.count())).append("ms");
  }
  for (std::size_t i = 0; i < drawn.sites.size(); ++i) {
    const auto& site = drawn.sites[i];
    lines.push_back("slow_links: host " + drawn.options.hosts.list[i].name + " has " +
                    std::to_string(site.bytes_per_second) + " B/s, " +
                    std::to_string(site.delay.count()) + "ms and a clock offset of " +
                    std::to_string(site.clock_offset.count()) + "s");
  }
  if (drawn.replay_rate > 0) {
    lines.push_back("replay: " + std::to_string(static_cast<int>(100 * drawn.replay_rate)) +
                    " % of the envelopes");
  }
  return lines;
}

}  // namespace starling::actors
