#include "actors/simulator/fault_schedule.hpp"

#include <algorithm>
#include <chrono>
#include <span>

#include "actors/simulator/drawn_swarms.hpp"

namespace starling::actors {

namespace {

using std::chrono::milliseconds;

/// Below `limit`; short times are as likely as long ones in each power of two.
milliseconds draw_span(messages::random_source& random, std::uint64_t limit_ms) {
  return milliseconds(1 + random.below(std::max<std::uint64_t>(1, limit_ms >> random.below(7))));
}

void add_link_faults(swarm_options& o, messages::random_source& random) {
  const auto links = draw_links(random);
  if (random.below(2) == 0) {
    o.emulate.latency = links.latency;
    o.emulate.jitter = links.jitter;
  }
  if (random.below(2) == 0) {
    o.emulate.loss = std::max(o.emulate.loss, links.loss);
    o.emulate.duplicate = links.duplicate;
    o.emulate.reorder = links.reorder;
  }
  if (random.below(5) != 0) return;
  link::partition cut{.start = draw_span(random, 1000) - milliseconds(1), .groups = {{}, {}}};
  cut.end = cut.start + draw_span(random, 4000);
  // In a tree, member `nodes` is the first aggregator.
  const bool tree = std::holds_alternative<starling::topology::star>(o.topology) ||
                    std::holds_alternative<starling::topology::hierarchical>(o.topology);
  for (std::uint32_t i = 0; i < o.nodes + (tree ? 1 : 0); ++i) {
    cut.groups[i < 2 ? i : random.below(2)].push_back({i});
  }
  o.emulate.partitions.push_back(std::move(cut));
}

void add_node_faults(swarm_options& o, messages::random_source& random) {
  const auto drawn = draw_faults(random, o.nodes, o.rounds.max);
  auto& faults = o.faults;
  // Hosts run on a real clock, on which work always takes time.
  if (!o.hosts.list.empty() || random.below(4) != 0) faults.work = drawn.work + milliseconds(1);
  if (random.below(4) == 0) faults.slow = drawn.slow;
  if (random.below(8) == 0) faults.absent = drawn.absent;
  if (random.below(4) == 0) {
    faults.absences.insert(faults.absences.end(), drawn.absences.begin(), drawn.absences.end());
  }
  if (random.below(3) == 0) {
    faults.crashes.insert(faults.crashes.end(), drawn.crashes.begin(), drawn.crashes.end());
  }
  if (random.below(8) == 0) o.heartbeat.interval = milliseconds(100);
}

void add_message_crashes(scenario& drawn, messages::random_source& random) {
  for (auto n = 1 + random.below(3); n > 0; --n) {
    const auto node = static_cast<std::uint32_t>(random.below(drawn.options.nodes));
    drawn.message_crashes.push_back(
        {{node}, 1 + random.below(std::uint64_t{4} << random.below(5))});
  }
}

void add_host_faults(scenario& drawn, messages::random_source& random) {
  constexpr auto kinds = static_cast<std::uint64_t>(host_fault::kind::partition) + 1;
  if (random.below(2) == 0) drawn.replay_rate = 0.25;
  for (auto n = random.below(4); n > 0; --n) {
    drawn.host_faults.push_back({static_cast<host_fault::kind>(random.below(kinds)),
                                 random.below(drawn.options.hosts.list.size()),
                                 draw_span(random, 2000), draw_span(random, 16'000)});
  }
}

/// A second host restarts while the swarm may still be adapting to the last fault.
void draw_following_restart(scenario& drawn, messages::random_source& random) {
  const auto last = drawn.host_faults.back();
  const auto host = random.below(2) == 0 ? 0 : random.below(drawn.options.hosts.list.size());
  if (random.below(2) == 0 || last.changes_list() ||
      std::ranges::count(drawn.host_faults, host, &host_fault::host) > 0)
    return;
  drawn.host_faults.push_back(
      {random.below(2) == 0 ? host_fault::kind::stop : host_fault::kind::resume, host,
       last.at + last.length + draw_span(random, 4000), draw_span(random, 4000)});
}

}  // namespace

void draw_fault_schedule(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  add_link_faults(o, random);
  add_node_faults(o, random);
  if (drawn.on_hosts()) add_host_faults(drawn, random);
  // A checkpoint does not hold how many messages a node has received, so in one process a run with
  // crashes on messages cannot be resumed exactly.
  const bool resumes =
      drawn.on_hosts()
          ? std::ranges::count(drawn.host_faults, host_fault::kind::resume, &host_fault::what) > 0
          : random.below(3) == 0;
  if (resumes) {
    o.checkpoint.every = 1 + random.below(3);
    o.checkpoint.path = "simulated.checkpoint";  // the simulator keeps checkpoints in memory
  }
  if ((drawn.on_hosts() || !resumes) && random.below(3) == 0) add_message_crashes(drawn, random);
}

void draw_deployment(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  auto& hosts = o.hosts.list;
  const auto sometimes = [&](std::uint64_t once_in) { return random.below(once_in) == 0; };
  const auto add_if = [&](bool wanted, const char* feature) {
    if (wanted) drawn.features.emplace_back(feature);
    return wanted;
  };
  // The cost of cosigning grows with the square of the hosts.
  drawn.audit_logs = add_if(sometimes(hosts.size() > 4 ? 8 : 2), "audit_logs");
  if (o.adversaries.count == 0 || sometimes(2)) o.hosts.ban_after = 1;
  const bool tree = drawn.topology == "star" || drawn.topology == "hierarchy";
  if (add_if(tree && hosts.size() > 2 && !sometimes(3), "backup_roots")) {
    o.hosts.backup_roots = {"b"};
    if (sometimes(2)) o.hosts.backup_roots.emplace_back("c");
    if (!drawn.host_faults.empty()) drawn.host_faults.front().host = 0;
  }
  if (add_if(hosts.size() > 3 && sometimes(4), "guests")) {
    for (auto& seat : std::span(hosts).last(1 + random.below(2)))
      seat = {seat.name, "", seat.nodes, "invited by a"};
  }
  for (const auto kind :
       {host_fault::kind::full_disk, host_fault::kind::ban, host_fault::kind::clock_jump}) {
    if (sometimes(6))
      drawn.host_faults.push_back(
          {kind, random.below(hosts.size()), draw_span(random, 2000), draw_span(random, 16'000)});
  }
  if (sometimes(3)) {  // with faults of hosts alone, more is promised
    o.emulate = {};
    o.faults = {.work = o.faults.work};
    drawn.message_crashes.clear();
  }
  if (!sometimes(3)) return;
  for (std::size_t i = 0; i < hosts.size(); ++i)
    drawn.sites.push_back({std::uint64_t{16'000} << random.below(12), draw_span(random, 300),
                           std::chrono::seconds(static_cast<int>(random.below(51)) - 25)});
  for (auto& fault : drawn.host_faults) fault.at *= 5;
  if (!sometimes(4)) o.rounds.deadline = round_options{}.deadline;
  o.rounds.deadline_given = o.rounds.deadline != round_options{}.deadline;
  auto* dense = std::get_if<model::mlp>(&o.model);
  if (dense != nullptr &&
      add_if(dense->layers.size() == 3 && hosts.size() <= 4 && sometimes(2), "large_model"))
    dense->layers[1] = 640;  // enough for bulk transfer
}

void draw_healing(scenario& drawn) {
  using kind = host_fault::kind;
  auto& o = drawn.options;
  messages::random_source random(messages::substream(drawn.seed, "healing"));
  if (!drawn.on_hosts() || random.below(2) == 0 || !o.radio.agents.empty()) return;
  drawn.features.emplace_back("majority");
  o.hosts.continue_with = host_rule::majority;
  o.hosts.return_within = std::chrono::minutes(2);
  o.checkpoint.automatic = !o.privacy.protects_members() || o.privacy.danger_seeded_noise;
  o.checkpoint.path = "simulated.checkpoint";
  const bool has_guests = o.hosts.list.back().is_seat();
  bool is_fixed =
      drawn.topology == "ring" || drawn.topology == "torus" || drawn.topology == "regular";
  if (auto* gossip = std::get_if<starling::topology::gossip>(&o.topology);
      gossip != nullptr && !gossip->pull && !gossip->adaptive && o.nodes >= 7 &&
      random.below(2) == 0) {
    gossip->neighbours = 4;
    drawn.features.emplace_back("fixed_neighbours");
    is_fixed = true;
  }
  o.hosts.sparse = is_fixed && !has_guests && o.population.move.empty() && random.below(2) == 0;
  if (o.hosts.sparse) drawn.features.emplace_back("sparse");
  // Each takeover skips two secure rounds, and some must be left.
  if (o.secure_aggregation.enabled && !o.hosts.backup_roots.empty()) o.rounds.max += 6;
  // A host that returns needs a run that is still going on.
  if (!o.privacy.enabled() && !o.secure_aggregation.enabled && drawn.sites.empty() &&
      random.below(2) == 0) {
    o.rounds.max = 16 + random.below(8);
    o.rounds.deadline = round_options{}.deadline;
    o.rounds.deadline_given = false;
    o.faults.work = milliseconds(700 + random.below(800));
    for (auto& fault : drawn.host_faults) fault.at *= 5;
  }
  const auto span =
      static_cast<std::uint64_t>(std::chrono::duration_cast<milliseconds>(o.faults.work).count()) *
          o.rounds.max +
      1;
  host_fault next{static_cast<kind>(static_cast<std::uint64_t>(kind::stop) + random.below(5)),
                  random.below(o.hosts.list.size()), milliseconds(random.below(span)),
                  draw_span(random, 8000)};
  // These settings name nodes or hosts, or depend on their number.
  const bool is_plain =
      o.adversaries.count == 0 && !o.privacy.enabled() && !o.secure_aggregation.enabled &&
      std::holds_alternative<objective::none>(o.objective) && !o.aggregation.trusted &&
      o.faults.crashes.empty() && o.faults.absences.empty() && o.emulate.partitions.empty() &&
      o.hosts.backup_roots.empty() && o.evaluation.every == 1 && drawn.topology != "torus" &&
      drawn.topology != "hypercube";
  if (next.what > kind::replace && !is_plain) next.what = kind::replace;
  if (next.changes_list() && (has_guests || o.hosts.list.size() < 4 || !o.checkpoint.automatic))
    next.what = kind::stop;
  if (next.what == kind::remove) next.host = o.hosts.list.size() - 1;
  // The old machine does not come back under its successor's key.
  if (next.what == kind::replace || next.what == kind::remove)
    std::erase_if(drawn.host_faults, [&](const host_fault& one) { return one.host == next.host; });
  drawn.host_faults.push_back(next);
  draw_following_restart(drawn, random);
}

void draw_life_cycle(scenario& drawn) {
  auto& o = drawn.options;
  messages::random_source random(messages::substream(drawn.seed, "life cycle"));
  o.hosts.return_within = std::chrono::minutes(2);  // a day would take too long to simulate
  o.checkpoint.every = 0;
  o.checkpoint.path = "simulated.checkpoint";
  o.checkpoint.interval = std::chrono::seconds(2 + random.below(4));
  o.rounds.max = o.secure_aggregation.enabled ? 8 + random.below(3) : 12 + random.below(8);
  o.rounds.deadline = round_options{}.deadline;
  o.rounds.deadline_given = false;
  o.faults.work = milliseconds(700 + random.below(800));
  const auto span =
      static_cast<std::uint64_t>(std::chrono::duration_cast<milliseconds>(o.faults.work).count()) *
      o.rounds.max;
  for (auto& fault : drawn.host_faults) fault.at = milliseconds(random.below(span));
  if (random.below(2) == 0) return;
  drawn.features.emplace_back("outage");
  const auto what = random.below(3) == 0 ? host_fault::kind::stop : host_fault::kind::resume;
  const milliseconds at(random.below(span));
  drawn.host_faults.clear();
  for (std::size_t host = 0; host < o.hosts.list.size(); ++host)
    drawn.host_faults.push_back({what, host, at, draw_span(random, 8000)});
}

}  // namespace starling::actors
