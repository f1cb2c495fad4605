#include "actors/simulator/scenario_promises.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/network/membership/host_quorum.hpp"

#include <algorithm>

namespace starling::actors {

namespace {

/// Whether every message of a running host arrives well before its deadline.
bool has_timely_links(const scenario& drawn) {
  const auto& o = drawn.options;
  if (!drawn.sites.empty() && o.rounds.deadline_given) return false;  // the default one waits

  const auto& links = o.emulate;
  const auto work = o.faults.work * (o.faults.slow > 0 ? o.faults.slow_factor : 1.0);
  const bool in_time = o.rounds.has_default_deadline() ||
                       work + 8 * (links.latency + links.jitter) < o.rounds.deadline;
  return links.loss == 0 && links.partitions.empty() && o.faults.absent == 0 &&
         o.faults.absences.empty() && in_time;
}

/// Whether these hosts are a majority, and give the rule what it needs.
bool can_go_on(const scenario& drawn, const host_set& hosts, bool with_rule = true) {
  plug_ins own;
  if (drawn.plug) drawn.plug(own, std::nullopt);
  auto run = prepare(drawn.options, std::move(own)).run;
  run.options.hosts.continue_with = host_rule::majority;
  run.home = std::make_shared<const residence>(run.options.hosts.list, 0, run.graph->nodes(),
                                               run.graph->aggregators());
  run.agreement = std::make_shared<const agreement_terms>();
  auto rule = quorum_of(run);
  if (!drawn.options.hosts.needs_majority()) rule.majorities.clear();
  if (!with_rule) rule.can_aggregate = nullptr;
  return rule.is_met(hosts);
}

/// Whether there are backup roots, and a majority of the hosts never restarts.
bool remembers_terms(const scenario& drawn) {
  const auto& hosts = drawn.options.hosts;
  const auto restarts = std::ranges::count_if(drawn.host_faults, [](const auto& one) {
    return one.what <= host_fault::kind::leave || one.what >= host_fault::kind::stop;
  });
  return !hosts.backup_roots.empty() &&
         2 * restarts < std::ranges::count_if(
                            hosts.list, [](const auto& one) { return !one.is_seat(); });
}

/// Whether each backup root is lost for good while the first root is down. One may have been the
/// root by then, and taken the only copy of the last agreed state with it.
bool loses_acting_root(const scenario& drawn) {
  const auto& hosts = drawn.options.hosts;
  const auto is_lost_as_root = [&](const std::string& name) {
    return std::ranges::any_of(drawn.host_faults, [&](const host_fault& death) {
      const auto covers_death = [&](const host_fault& one) {
        const bool is_down = one.what <= host_fault::kind::leave ||
                             (one.what >= host_fault::kind::stop && !one.changes_list());
        return one.host == 0 && is_down && one.at <= death.at && death.at <= one.at + one.length;
      };
      return death.what == host_fault::kind::kill && hosts.list[death.host].name == name &&
             std::ranges::any_of(drawn.host_faults, covers_death);
    });
  };
  return !hosts.backup_roots.empty() && std::ranges::all_of(hosts.backup_roots, is_lost_as_root);
}

/// With a majority rule, every host that is not lost for good finishes if those are enough.
std::map<std::string, messages::duration> hosts_that_return(const scenario& drawn) {
  const auto& o = drawn.options;
  std::map<std::string, messages::duration> back_at;
  host_set survivors;
  for (std::size_t i = 0; i < o.hosts.list.size(); ++i) {
    messages::duration back{};
    bool is_lost = o.hosts.list[i].is_seat();
    for (const auto& fault : drawn.host_faults) {
      if (fault.changes_list())
        back = std::max<messages::duration>(back, fault.list_arrives_at(i, o.hosts.list.size()));
      const bool is_removed = fault.what == host_fault::kind::remove;
      if (is_removed ? i + 1 != o.hosts.list.size()
                     : fault.host != i || fault.what == host_fault::kind::add)
        continue;
      is_lost = is_lost || is_removed || fault.what == host_fault::kind::kill;
      if (fault.what != host_fault::kind::full_disk)
        back = std::max<messages::duration>(back, fault.at + fault.length);
    }
    survivors.push_back(!is_lost);
    if (!is_lost) back_at[o.hosts.list[i].name] = back;
  }
  const bool is_tree = drawn.topology == "star" || drawn.topology == "hierarchy";
  const auto is_backup = [&](const auto& name) { return back_at.contains(name); };
  const bool has_root =
      (survivors.front() && !loses_acting_root(drawn)) ||
      (std::ranges::any_of(o.hosts.backup_roots, is_backup) && remembers_terms(drawn));
  // A voter that has restarted cannot learn the term without one that is lost. The run says so.
  const bool lacks_voters =
      !o.hosts.backup_roots.empty() && !remembers_terms(drawn) &&
      std::ranges::count(drawn.host_faults, host_fault::kind::kill, &host_fault::what) > 0;
  const bool has_trusted = !o.aggregation.trusted;
  // A new list needs a majority of the old one, without the machine that is replaced.
  auto remaining = survivors;
  for (const auto& fault : drawn.host_faults) {
    if (fault.what != host_fault::kind::replace) continue;
    remaining[fault.host] = false;
    if (!can_go_on(drawn, remaining, false)) return {};
    remaining = survivors;
  }
  // Links are not timely for voters if a message takes longer than a wait that is fixed.
  const bool waits_too_little =
      o.emulate.latency > o.coordination.wait &&
      (!o.rounds.has_default_deadline() || o.coordination.wait != coordination_options{}.wait);
  const bool may_disagree = o.coordination.mode == coordination_mode::vote && waits_too_little;
  const bool crashes = !o.faults.crashes.empty() || !drawn.message_crashes.empty();
  // A sample, or the buckets that a crash leaves, may be too few for the rule by chance.
  const bool may_lack_updates = o.rounds.sample < 1 || (o.secure_aggregation.enabled && crashes);
  if ((is_tree && !has_root) || lacks_voters || !has_trusted || may_disagree || may_lack_updates ||
      !can_go_on(drawn, survivors))
    return {};
  return back_at;
}

/// The hosts without faults, if they have the root, a quorum and a majority.
std::set<std::string> hosts_that_finish(const scenario& drawn) {
  const auto& o = drawn.options;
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
  const bool is_tree = drawn.topology == "star" || drawn.topology == "hierarchy";
  host_set survivors;
  for (const auto& host : o.hosts.list) survivors.push_back(names.contains(host.name));
  const bool flat = (!is_tree || has_root) && can_go_on(drawn, survivors);
  // Secure sums, votes and samples have quorums of their own.
  const bool one_quorum = !o.secure_aggregation.enabled &&
                          o.coordination.mode == coordination_mode::gossip &&
                          o.rounds.sample >= 1 && !o.rounds.fedbuff && !o.aggregation.trusted;
  const bool enough = 2 * nodes > o.nodes &&
                      static_cast<double>(nodes) >= o.rounds.quorum * static_cast<double>(o.nodes);
  return flat && one_quorum && enough ? names : std::set<std::string>();
}

/// The exceptions are those of docs/protocols/healing.md, "State before contribution".
bool hands_on_state(const scenario& drawn) {
  const auto& o = drawn.options;
  const bool is_tree = drawn.topology == "star" || drawn.topology == "hierarchy";
  const bool needs_own_state =
      is_tree && (o.privacy.protects_members() || prepare(o).run.has_variate);
  return o.hosts.needs_majority() && std::holds_alternative<objective::none>(o.objective) &&
         !needs_own_state;
}

std::set<std::string> hosts_that_save(const scenario& drawn) {
  using kind = host_fault::kind;
  const auto& o = drawn.options;
  if (!o.checkpoint.automatic || o.checkpoint.path.empty() ||
      std::ranges::any_of(drawn.host_faults, &host_fault::changes_list))
    return {};
  std::set<std::string> names;
  for (const auto& host : o.hosts.list) names.insert(host.name);
  for (const auto& fault : drawn.host_faults) {
    if (fault.what == kind::restart || fault.what == kind::leave || fault.what == kind::full_disk)
      names.erase(o.hosts.list[fault.host].name);
  }
  return names;
}

}  // namespace

run_promises promises_of(const scenario& drawn) {
  const auto& o = drawn.options;
  const auto* defence = std::get_if<rule::automatic>(&o.aggregation.rule);
  const auto liars = std::max(o.adversaries.count, o.adversaries.nodes.size());
  const bool withstood = liars == 0 || (defence != nullptr && o.aggregation.changes.empty() &&
                                        liars <= defence->byzantine_max);
  const bool has_root = drawn.topology == "star" || drawn.topology == "hierarchy";
  const bool parts_go_on = !has_root && !o.hosts.needs_majority() &&
                           (o.rounds.quorum <= 0.5 || o.rounds.mode == round_mode::asynchronous) &&
                           !drawn.host_faults.empty();

  run_promises promised{.bounded_influence = liars > 0 && withstood &&
                                             std::holds_alternative<objective::none>(o.objective),
                        .learns = withstood &&
                                  std::ranges::count(drawn.features, "easy_task") > 0 &&
                                  has_timely_links(drawn),
                        .one_result = drawn.on_hosts() && !parts_go_on};
  if (drawn.on_hosts() && liars == 0 && has_timely_links(drawn)) {
    if (o.hosts.needs_majority()) {
      promised.back_at = hosts_that_return(drawn);
    } else {
      promised.finishing_hosts = hosts_that_finish(drawn);
    }
    for (std::size_t i = 0; i < o.hosts.list.size(); ++i) {
      if (!o.hosts.list[i].is_seat() &&
          std::ranges::count(drawn.host_faults, i, &host_fault::host) == 0)
        promised.undisturbed_hosts.insert(o.hosts.list[i].name);
    }
  }
  promised.hands_on_state = !promised.undisturbed_hosts.empty() && hands_on_state(drawn);
  promised.saving_hosts = hosts_that_save(drawn);
  promised.one_model = o.hosts.agree_on_model;
  promised.remembers_terms =
      remembers_terms(drawn) && std::ranges::none_of(drawn.host_faults, &host_fault::changes_list);
  return promised;
}

}  // namespace starling::actors
