#include "actors/core/swarm/prepare.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/adversary/adversary.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/saved_rules.hpp"
#include "actors/core/compatibility/idle_nodes.hpp"
#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/table.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/jury/defence.hpp"
#include "actors/core/jury/suspicion.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/plan/round_roster.hpp"
#include "actors/core/resources/training_memory.hpp"
#include "actors/core/task/client_exchange.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/optimizing.hpp"
#include "actors/core/task/root_evaluation_driver.hpp"
#include "actors/core/task/round_stages.hpp"
#include "actors/core/task/server_plan.hpp"
#include "actors/core/task/training_alone.hpp"
#include "actors/core/topology/edge_limit.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"
#include "actors/exchange/shards/shard_layout.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

void add_changes(plan& run) {
  const auto& options = run.options.aggregation;
  for (std::size_t i = 0; i < options.changes.size(); ++i) {
    const auto& change = options.changes[i];
    const std::string section = "aggregation.changes[" + std::to_string(i) + "]";
    if (i > 0 && change.round <= options.changes[i - 1].round) {
      throw invalid_swarm(section + ".round", "it does not come after the change before it");
    }
    auto described = aggregation::rule_options_by_name(
        change.rule, change.byzantine.value_or(aggregation::byzantine_max(options.rule)));
    if (!described) throw invalid_swarm(section + ".rule", described.error());
    aggregation_options changed = options;
    if (change.byzantine) changed.byzantine_ratio = 0;
    changed.rule = *std::move(described);
    changed.before = change.before;
    auto next = in_force(changed);
    if (!next) throw invalid_swarm(section + ".rule", next.error());
    next->from = change.round;
    run.live.rules->change(*std::move(next));
  }
}

void place_adversaries(swarm_options& o, const plug_ins& own) {
  auto& all = o.adversaries;
  const auto poison = own.attack ? own.poison : aggregation::poison_of(all.how);
  const bool own_training = own.strategies || own.learner || own.external_clients ||
                            std::holds_alternative<strategy::process>(o.strategy) ||
                            o.program.enabled() || !o.radio.agents.empty();
  if (own_training && all.from_round.value > 1 && (poison.flip_labels || poison.trigger > 0)) {
    throw invalid_swarm("adversaries.from_round",
                        "with clients, programs or agents, data are poisoned before round 1 "
                        "(accepted: 1, or an attack on the updates)");
  }
  if (all.nodes.empty()) return;
  std::sort(all.nodes.begin(), all.nodes.end());
  if (all.nodes.back().value >= o.nodes ||
      std::ranges::adjacent_find(all.nodes) != all.nodes.end()) {
    throw invalid_swarm("adversaries.nodes",
                        "it takes different numbers from 0 to " + std::to_string(o.nodes - 1));
  }
  if (all.count != 0 && all.count != all.nodes.size()) {
    throw invalid_swarm("adversaries.count", "adversaries.nodes lists " +
                                                 std::to_string(all.nodes.size()) +
                                                 " (accepted: that number, or no count)");
  }
  all.count = all.nodes.size();
}

void check_minimum(const hosts_options& hosts) {
  const auto sites =
      static_cast<std::size_t>(std::ranges::count_if(hosts.list, &host_options::is_site));
  if (hosts.list.empty() || hosts.minimum <= sites) return;
  throw invalid_swarm("hosts.minimum",
                      "only " + std::to_string(sites) + " listed hosts have nodes that train");
}

void check_backup_roots(const swarm_options& o, const topology& graph) {
  if (o.hosts.backup_roots.empty() || graph.aggregators() == 0) return;
  if (o.hosts.list.empty()) throw invalid_swarm("hosts.backup_roots", "there is no hosts.list");
  std::optional<residence> home;
  try {
    home.emplace(o.hosts.list, 0, graph.nodes(), graph.aggregators());
    static_cast<void>(home->root_candidates(o.hosts));
  } catch (const std::invalid_argument& problem) {
    throw invalid_swarm(home ? "hosts.backup_roots" : "hosts.list", problem.what());
  }
}

void check_observers(const swarm_options& o) {
  const round_roster roster(o);
  if (roster.observers() >= o.nodes) {
    throw invalid_swarm("hosts.list", "every node observes: at least one must contribute");
  }
  for (auto place = o.nodes - o.adversaries.count; place < o.nodes; ++place) {
    const auto i = node_at_place(o, place).value;
    if (roster.observes({i})) {
      throw invalid_swarm("adversaries.count",
                          "node " + std::to_string(i) +
                              " is an adversary on an observer host, which sends no updates");
    }
  }
}

void check_options(const swarm_options& o, const topology& graph) {
  if (o.adversaries.count >= o.nodes) {
    throw invalid_swarm("adversaries.count",
                        "of " + std::to_string(o.nodes) + " nodes at least one must be honest");
  }
  if (const auto trusted = o.aggregation.trusted; trusted && trusted->value >= o.nodes) {
    throw invalid_swarm("aggregation.trusted",
                        "the node number must be from 0 to " + std::to_string(o.nodes - 1));
  }
  if (o.faults.slow > o.nodes) {
    throw invalid_swarm("faults.slow", std::to_string(o.faults.slow) + " exceeds swarm.nodes (" +
                                           std::to_string(o.nodes) + ")");
  }
  check_observers(o);
  check_minimum(o.hosts);
  check_backup_roots(o, graph);
  const auto check_node = [&](node_id id, const char* key) {
    if (id.value >= o.nodes) {
      throw invalid_swarm(key, "the node number must be from 0 to " + std::to_string(o.nodes - 1));
    }
  };
  for (const auto& e : o.population.spawn) check_node(e.node, "population.spawn");
  for (const auto& e : o.population.retire) check_node(e.node, "population.retire");
  if (auto why = refuse_population(o.population, o.nodes)) {
    throw invalid_swarm("population.move", *why);
  }
  for (const auto& a : o.faults.absences) check_node(a.node, "faults.absences");
  for (const auto& c : o.faults.crashes) check_node(c.node, "faults.crashes");
  for (const auto& p : o.emulate.partitions) {
    for (const auto& group : p.groups) {
      for (const node_id id : group) {
        if (id.value < graph.members()) continue;
        throw invalid_swarm("links.emulate.partitions", "nodes and aggregators are numbered 0 to " +
                                                            std::to_string(graph.members() - 1));
      }
    }
  }
}

/// n² messages a round, three times over.
void check_coordination(const plan& run) {
  const auto& o = run.options;
  if (!run.votes()) return;
  constexpr std::size_t voters_max = 256;
  if (o.nodes > voters_max) {
    throw invalid_swarm("coordination.mode", "at most " + std::to_string(voters_max) +
                                                 " nodes can vote, not " + std::to_string(o.nodes));
  }
  const auto voters = run.roster().voters();
  const auto most = (std::max<std::size_t>(voters, 1) - 1) / 3;
  if (o.coordination.byzantine.value_or(0) > most) {
    throw invalid_swarm(
        "coordination.byzantine",
        "a vote of " + std::to_string(voters) + " nodes tolerates " + std::to_string(most) +
            (most == 1 ? " Byzantine node" : " Byzantine nodes") + ", not " +
            std::to_string(*o.coordination.byzantine) + "\nhint: lower it, or use " +
            std::to_string(3 * *o.coordination.byzantine + 1) + " nodes");
  }
}

void check_weights(const swarm_options& o, const topology& graph) {
  if (!o.aggregation.weights.topology) return;
  const char* const key = "aggregation.weights.topology";
  constexpr double cost_max = 2e10;  // about ten seconds of one core
  if (trust_cost(graph) > cost_max) {
    throw invalid_swarm(key,
                        "the trust of each member in each other costs members × edges × "
                        "log2(members) additions, here more than 2 × 10^10");
  }
}

void add_rules(plan& run, const plug_ins& own) {
  if (own.rules) {
    run.live.rules = std::make_shared<rule_schedule>(
        rule_in_force{std::string(own.rules()->name()),
                      own.rules,
                      [f = own.byzantine](std::size_t) { return f; },
                      {},
                      own.byzantine > 0});
    return;
  }
  auto first = in_force(run.options.aggregation);
  if (!first) throw invalid_swarm("aggregation.rule", first.error());
  run.live.rules = std::make_shared<rule_schedule>(*std::move(first));
}

/// Lies on top of what the strategies make, for the nodes that are adversaries; those who eavesdrop
/// lie together, once all have proposed.
void add_adversaries(plan& run, const plug_ins& own) {
  const auto& o = run.options;
  if (o.adversaries.count == 0) return;
  const auto how = own.attack ? own.attack : aggregation::make_attack(o.adversaries.how);
  if (how->eavesdrops() || o.adversaries.in_bucket == bucket_attack::whole_sum) {
    run.eavesdropper = how;
    return;
  }
  run.strategies = [how, o, marks = run.marks_changes, honest = std::move(run.strategies)](
                       node_id id) -> std::unique_ptr<optimizers::strategy> {
    auto node = honest(id);
    if (!is_adversary(o, id)) return node;
    return std::make_unique<adversary>(std::move(node), how, conspirator::of(o, id), marks);
  };
}

/// Only a stored run lacks wide statistics. Its checkpoint may hold a sum that is under way, so it
/// goes on as it began. Hosts go by the setting that they compare, so that they cannot differ.
void choose_wide_statistics(plan& run, const plug_ins& own) {
  const auto& o = run.options;
  if (!o.secure_aggregation.enabled || run.running_statistics.empty()) return;
  constexpr auto note = "wide statistics";
  if (o.hosts.list.empty()) {
    run.wide_statistics = !own.resumed || own.resumed->notes.contains(note);
  } else {
    const auto setting = o.defaults.retired.find(wide_statistics_path);
    const bool is_unset = setting == o.defaults.retired.end() || setting->second == "auto";
    run.wide_statistics = is_unset ? o.script.enabled() : setting->second == "true";
  }
  if (run.wide_statistics) run.checkpoint_notes[note] = "yes";
}

/// A stored run keeps the sums that it began with. Under privacy, all nodes weigh the same.
void choose_weighted_sums(plan& run, const plug_ins& own) {
  run.weighted_sums = run.options.secure_aggregation.enabled && !run.options.privacy.enabled() &&
                      (!own.resumed || own.resumed->notes.contains(weighted_sums_note));
}

/// A change during the run passes the same checks as a swarm file that has it.
auto check_of_changes(swarm_options options, plug_ins own) {
  own.resumed.reset();
  return [options = std::move(options), own = std::move(own)](const population_options& events,
                                                              std::shared_ptr<rule_schedule> rules,
                                                              round_number from) -> std::string {
    auto changed = options;
    changed.population = events;
    try {
      auto run = plan_swarm(std::move(changed), own, {});
      run.live.rules = std::move(rules);
      return too_few_working(run, from);
    } catch (const invalid_swarm& error) {
      return error.what();
    }
  };
}

void add_own_metrics(prepared& out, own_metrics metrics,
                     std::shared_ptr<const optimizers::dataset> held_out) {
  out.run.metrics = [metrics = std::move(metrics), of_policy = out.run.metrics,
                     learned = out.learned,
                     held_out = std::move(held_out)](const messages::tensor& model) {
    auto all = of_policy ? of_policy(model) : std::map<std::string, double>();
    all.merge(metrics({model, learned.get(), held_out.get()}));
    return all;
  };
}

}  // namespace

void place_and_check_nodes(swarm_options& options, const plug_ins& own, const topology& graph) {
  place_adversaries(options, own);
  check_options(options, graph);
}

/// A server step of the program's own may need the whole model, so owners do not take it.
void add_shard_owners(plan& run, const plug_ins& own) {
  if (choose_exchange(run, 0).shards == 0) return;
  run.shards = std::make_shared<const shard_owners>(
      shard_owners{owner_nodes(run.options), run.server != nullptr && !own.server});
  run.live.terms.owners_keep_moments = run.shards->take_server_step &&
                                       server_moments(run.options) > 0 &&
                                       choose_exchange(run, run.dimension).shards > 0;
}

plan plan_swarm(swarm_options options, const plug_ins& own, const run_context& context) {
  if (options.program.enabled()) {
    throw invalid_swarm("program.file",
                        "this works on swarms that train or search; a federated program runs with "
                        "`starling run` or `starling node`");
  }
  if (options.split.enabled()) return modules().plan_split(std::move(options), own, context);
  if (options.has_shared_search() && context.known != run_context::stage::swarm)
    return modules().plan_shared_search(std::move(options), own, context);
  plan run;
  run.options = std::move(options);
  // A script that has failed stays so.
  if (run.options.script.enabled() && run.options.faults.crashes.empty())
    run.options.supervision.restarts_max = 0;
  if (own.graph) {
    run.graph = own.graph;
    run.options.nodes = own.graph->nodes();
  } else {
    if (run.options.nodes == 0) throw invalid_swarm("swarm.nodes", "a swarm needs at least 1 node");
    auto made = make_runnable_topology(run.options.topology, run.options.nodes, run.options.seed);
    if (!made) throw invalid_swarm("topology", made.error().why);
    run.graph = *std::move(made);
  }
  place_and_check_nodes(run.options, own, *run.graph);
  if (run.options.secure_aggregation.enabled) modules().add_buckets(run);
  run.live.terms = terms_of(run);
  if (optimises(run.options, own)) choose_best(run.options, own);
  const bool promised =
      !own.rules && std::holds_alternative<rule::automatic>(run.options.aggregation.rule);
  if (!own.rules) choose_defence(run);
  add_rules(run, own);
  add_changes(run);
  if (!own.rules) {
    for (auto& text : defence_warnings(run)) run.warn(run_cause::weak_defence, std::move(text));
    for (auto& text : defence_warnings_on_hosts(run))
      run.warn(run_cause::weak_defence, std::move(text));
  }
  check_compatibility({run, own, context});
  if (const auto why = promised ? too_few_working(run, {1}) : ""; !why.empty()) {
    throw invalid_swarm("aggregation.byzantine",
                        why + "\nhint: keep more nodes working, or lower aggregation.byzantine");
  }
  check_weights(run.options, *run.graph);
  check_coordination(run);
  return run;
}

prepared prepare(swarm_options options, plug_ins own) {
  if (options.split.enabled()) return modules().prepare_split(std::move(options), own);
  if (options.has_shared_search()) return modules().prepare_shared_search(std::move(options), own);
  const run_context context;
  prepared out{plan_swarm(options, own, context), {}, {}, {}};
  auto& run = out.run;
  run.live.check = check_of_changes(std::move(options), own);
  const swarm_facts facts(run, own, context);
  restore_rules(run, own.resumed.get());
  run.books = empty_books(run);
  if (run.options.privacy.enabled()) modules().open_privacy_account(run, own);
  if (facts.external) {
    ask_first_client(run.options, {0}, own);
    if (run.options.evaluation.alone)
      plan_training_alone(run, own.lone_clients ? own.lone_clients : own.strategies);
    run.external = std::make_shared<external_members>(run.options);
    run.external->wrap_factories(own);
  }
  if (own.strategies) {
    if (!own.initial.all_finite())
      throw invalid_swarm("strategy", "the initial model holds numbers that are not finite");
    run.strategies = own.strategies;
    run.initial = own.initial;
    run.precision.reset();
    run.evaluate = own.evaluate;
    if (facts.external) add_client_exchange(run, own);
    if (!facts.external && facts.nodes_evaluate_for_root()) let_nodes_evaluate(run);
  } else if (facts.reinforcement) {
    modules().add_reinforcement_learners(out, own);
  } else if (facts.searches) {
    add_searchers(out, own);
  } else {
    add_learners(out, own);
  }
  add_round_stages(run, own);
  modules().after_strategies(run);
  add_server_step(out, own);
  add_shard_owners(run, own);
  if (!run.objective) run.running_statistics = positions_in(running_statistics_of(out, own));
  choose_wide_statistics(run, own);
  choose_weighted_sums(run, own);
  if (run.options.privacy.protects_members() && !run.running_statistics.empty()) {
    throw invalid_swarm("privacy.unit",
                        "noise would make the variances of batch normalisation negative: use group "
                        "or layer normalisation");
  }
  const auto judged = out.data.validation ? out.data.validation : out.data.test;
  if (own.metrics) add_own_metrics(out, own.metrics, judged);
  if (run.objective && !(facts.tree && facts.asynchronous)) {
    optimizers::state written;
    run.live.movable = run.strategies(node_id{0})->exchange(written);
  }
  run.live.nodes = run.options.nodes;
  run.live.rounds_max = run.options.rounds.max;
  run.live.population = std::make_shared<population_schedule>(run.options.population);
  modules().before_adversaries(run);
  add_adversaries(run, own);
  if (judged) run.held_out_examples = judged->size();
  run.starts_trained = own.start_notes.has_value();
  run.resumed = std::move(own.resumed);
  if (out.data.train) record_data(run, *out.data.train);
  check_state(run, own);
  prepare_resume(run);
  run.live.gate->begun({run.rounds_before()});
  return out;
}

}  // namespace starling::actors
