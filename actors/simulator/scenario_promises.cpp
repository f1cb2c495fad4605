#include "actors/simulator/scenario_promises.hpp"

#include <algorithm>

namespace starling::actors {

namespace {

/// Whether every message of a running host arrives well before its deadline.
bool has_timely_links(const scenario& drawn) {
  const auto& o = drawn.options;
  if (!drawn.sites.empty() && o.rounds.deadline_given) return false;  // the default one waits

  const auto& links = o.emulate;
  const auto work = o.faults.work * (o.faults.slow > 0 ? o.faults.slow_factor : 1.0);
  const bool in_time = o.rounds.wait_for_emulation.value_or(false) ||
                       work + 8 * (links.latency + links.jitter) < o.rounds.deadline;
  return links.loss == 0 && links.partitions.empty() && o.faults.absent == 0 &&
         o.faults.absences.empty() && in_time;
}

/// The hosts without faults, if they have the root, a quorum and a majority.
std::set<std::string> hosts_that_finish(const scenario& drawn) {
  const auto& o = drawn.options;
  // Voters without a common update may never agree, and the run warns of that.
  if (o.coordination.mode == coordination_mode::vote && o.rounds.quorum <= 0.5) return {};
  std::set<std::string> names;
  std::size_t nodes = 0;
  for (std::size_t i = 0; i < o.hosts.list.size(); ++i) {
    const auto stops_it = [i](const host_fault& one) {
      return one.host == i && one.what != host_fault::kind::full_disk;
    };
    if (o.hosts.list[i].is_seat() || std::ranges::any_of(drawn.host_faults, stops_it)) continue;
    names.insert(o.hosts.list[i].name);
    nodes += o.hosts.list[i].nodes;
  }
  const bool crashes = !o.faults.crashes.empty() || !drawn.message_crashes.empty();
  if (nodes == o.nodes && !crashes) return names;
  const auto& backups = o.hosts.backup_roots;
  if (!backups.empty() && 2 * names.size() <= o.hosts.list.size()) return {};
  const bool has_root =
      names.contains(o.hosts.list.front().name) ||
      std::ranges::any_of(backups, [&](const auto& name) { return names.contains(name); });
  const bool flat = std::holds_alternative<starling::topology::mesh>(o.topology) ||
                    (std::holds_alternative<starling::topology::star>(o.topology) && has_root);
  // Secure sums, votes and samples have quorums of their own.
  const bool one_quorum = !o.secure_aggregation.enabled &&
                          o.coordination.mode == coordination_mode::gossip &&
                          o.rounds.sample >= 1 && !o.rounds.fedbuff && !o.aggregation.trusted;
  const bool enough = 2 * nodes > o.nodes &&
                      static_cast<double>(nodes) >= o.rounds.quorum * static_cast<double>(o.nodes);
  return flat && one_quorum && enough ? names : std::set<std::string>();
}

}  // namespace

run_promises promises_of(const scenario& drawn) {
  const auto& o = drawn.options;
  const auto* defence = std::get_if<rule::automatic>(&o.aggregation.rule);
  const auto liars = std::max(o.adversaries.count, o.adversaries.nodes.size());
  const bool withstood = liars == 0 || (defence != nullptr && o.aggregation.changes.empty() &&
                                        liars <= defence->byzantine_max);
  const bool has_root = drawn.topology == "star" || drawn.topology == "hierarchy";
  const bool parts_go_on = !has_root &&
                           (o.rounds.quorum <= 0.5 || o.rounds.mode == round_mode::asynchronous) &&
                           !drawn.host_faults.empty();
  // Elsewhere a host saves its own model, and the faults may have taken its neighbours.
  const bool keeps_neighbours = drawn.host_faults.empty() || drawn.topology == "star" ||
                                drawn.topology == "mesh" || drawn.topology == "hierarchy";
  run_promises promised{.bounded_influence = liars > 0 && withstood &&
                                             std::holds_alternative<objective::none>(o.objective),
                        .learns = withstood &&
                                  std::ranges::count(drawn.features, "easy_task") > 0 &&
                                  keeps_neighbours && has_timely_links(drawn),
                        .one_result = drawn.on_hosts() && !parts_go_on};
  if (drawn.on_hosts() && liars == 0 && has_timely_links(drawn))
    promised.finishing_hosts = hosts_that_finish(drawn);
  const auto restarts = std::ranges::count_if(
      drawn.host_faults, [](const auto& one) { return one.what <= host_fault::kind::leave; });
  promised.remembers_terms =
      !o.hosts.backup_roots.empty() &&
      2 * restarts < std::ranges::count_if(
                         o.hosts.list, [](const auto& one) { return !one.is_seat(); });
  return promised;
}

}  // namespace starling::actors
