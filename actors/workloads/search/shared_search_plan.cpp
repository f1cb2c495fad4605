// Plans a shared search: a star whose root holds the population, and whose nodes evaluate.

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/task/optimizing.hpp"
#include "actors/core/topology/edge_limit.hpp"
#include "actors/workloads/search/program_objective_driver.hpp"
#include "actors/workloads/search/program_text.hpp"
#include "actors/workloads/search/running_search_driver.hpp"
#include "actors/workloads/search/searchers.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"
#include "optimizers/search/swarm/catalogue.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t search_workers_max = 4096;

void check_variables(const swarm_options& o) {
  const auto& variables = o.search.variables;
  for (const auto& one : variables) {
    if (const auto why = optimizers::fault_of(one); !why.empty())
      throw invalid_swarm("objective.variables", one.name + ": " + why);
  }
  if (const auto why = optimizers::fault_of_names(variables, o.search.constraints); !why.empty())
    throw invalid_swarm("objective.variables", why);
  const auto* program = std::get_if<objective::process>(&o.objective);
  if (program == nullptr) return;
  if (program->command.empty()) throw invalid_swarm("objective.command", "it names no program");
  if (variables.empty()) {
    throw invalid_swarm("objective.variables",
                        "a program needs at least one, such as [{name: x, low: 0, high: 1}]");
  }
  if (const auto word = unknown_placeholder(program->command, variables); !word.empty()) {
    throw invalid_swarm("objective.command",
                        "'" + word +
                            "' names no variable (accepted: a name of "
                            "objective.variables, {point_number} or {worker})");
  }
}

objective_calls::terms calls_of(prepared& out, const plug_ins& own) {
  const auto& o = out.run.options;
  const auto& named = o.search.variables;
  if (const auto* program = std::get_if<objective::process>(&o.objective)) {
    if (own.objective)
      throw invalid_swarm("objective.kind", "the caller passes a function too; remove either");
    return {program_objective(program->command, o.search.constraints), named};
  }
  const bool is_box = dynamic_cast<const optimizers::black_box*>(own.objective.get()) != nullptr;
  if (is_box && !named.empty()) return {own.objective, named};
  const auto what = objective_of(out, own);
  if (!is_box && !o.search.constraints.empty()) {
    throw invalid_swarm("objective.constraints",
                        "this objective gives only a value (accepted: a program, or a function of "
                        "named variables)");
  }
  if (!named.empty() && named.size() != what->dimension()) {
    throw invalid_swarm("objective.variables",
                        "there are " + std::to_string(named.size()) + ", and the objective has " +
                            std::to_string(what->dimension()) + " coordinates");
  }
  return {what, named.empty() ? optimizers::variables_of(what->space()) : named, !own.objective};
}

void choose_population(const swarm_options& o, const plug_ins& own,
                       optimizers::search_terms& terms) {
  const auto how = strategy::as<strategy::swarm>(o.strategy).value_or(strategy::pso{});
  terms.particles = std::visit([](const auto& one) { return one.work.particles; }, how);
  if (terms.particles == 1) terms.particles = 0;  // the default of islands, and no population
  terms.generations_per_round = optimizers::generations_of(how);
  terms.population = own.population;
  if (own.population) return;
  terms.population = [how](const optimizers::population_task& task) {
    auto made = optimizers::make_population(how, task);
    if (!made) throw std::invalid_argument(made.error());
    return *std::move(made);
  };
}

void check_start(const optimizers::search_terms& terms) {
  const auto& start = terms.start;
  const std::string what = "the point of objective.start or --start-from has ";
  if (!start.empty() && start.size() != terms.variables.size()) {
    throw invalid_swarm("objective.start", what + std::to_string(start.size()) +
                                               " coordinates (accepted: " +
                                               std::to_string(terms.variables.size()) + ')');
  }
  for (std::size_t i = 0; i < start.size(); ++i) {
    const auto& one = terms.variables[i];
    if (optimizers::accepts(one, start[i])) continue;
    const auto accepted = one.kind == objective::variable_kind::categorical
                              ? "the index of a value, from 0"
                          : one.kind == objective::variable_kind::fixed
                              ? optimizers::shortest_text(optimizers::fixed_coordinate(one))
                              : optimizers::range_text(one);
    auto text = what + optimizers::shortest_text(start[i]) + " as coordinate " + std::to_string(i);
    text.append(", ").append(one.name).append(" (accepted: ").append(accepted) += ')';
    throw invalid_swarm("objective.start", text);
  }
}

void set_limits(const swarm_options& o, optimizers::search_terms& terms) {
  constexpr std::uint64_t journal_bytes_max = std::uint64_t{2} << 30U;
  const auto most = journal_bytes_max /
                    optimizers::journal_entry_bytes(terms.variables.size() + terms.constraints);
  if (o.search.evaluations > most) {
    throw invalid_swarm("objective.evaluations",
                        "the journal would exceed 2 GiB (accepted for these variables: at most " +
                            messages::grouped(most) + ')');
  }
  terms.budget = o.search.evaluations > 0 ? o.search.evaluations : most;
  terms.rounds_max = o.rounds.max;
  terms.target = o.search.target;
  if (o.rounds.until_loss_below != 0)
    terms.target = std::max(terms.target, {std::nextafter(o.rounds.until_loss_below, -HUGE_VAL)});
  terms.patience = o.rounds.patience;
  terms.min_delta = o.rounds.min_delta;
}

/// Only the nodes of the coordinator's host can check what others claim.
void set_checks(plan& run, optimizers::search_terms& terms) {
  const auto& o = run.options;
  std::size_t trusted = 0;
  std::optional<residence> home;
  if (!o.hosts.list.empty()) home.emplace(o.hosts.list, 0, o.nodes, 1);
  for (messages::node_id node{0}; node.value < o.nodes; ++node.value) {
    if (!run.lies(node) && (!home || home->host_of(node) == home->root())) ++trusted;
  }
  const auto& how = o.aggregation.verify;
  if (trusted == 0 && (how.best || how.share > 0)) {
    run.warn(run_cause::weak_defence,
             "no value is verified, because the coordinator's host has no node\nhint: give it one, "
             "or set aggregation.verify: {best: false, share: 0}");
  }
  if (trusted == 0 || trusted == o.nodes) return;
  terms.checks_best = how.best;
  terms.checked_share = how.share;
}

/// Tries the population, and tells if its generations cannot keep the workers busy.
void try_population(const optimizers::search_terms& terms, prepared& out) try {
  if (optimizers::unit_box(terms.variables).space().dimension() == 0)
    throw invalid_swarm("objective.variables", "all variables are fixed, so there is one point");
  const optimizers::shared_search trial(terms);
  const auto workers = out.run.options.nodes;
  if (terms.is_asynchronous || trial.waiting() >= workers || !terms.start.empty()) return;
  out.data.remarks.push_back(
      "the optimizer asks for " + std::to_string(trial.waiting()) +
      " points at a time, and there are " + std::to_string(workers) +
      " workers; to use all, raise strategy.particles or set rounds.mode: asynchronous");
} catch (const invalid_swarm&) {
  throw;
} catch (const std::invalid_argument& problem) {
  throw invalid_swarm("strategy.kind", problem.what());
}

/// The monitor goes on from the journal's last round, which may be later than the checkpoint's.
optimizers::journal resume_search(plan& run, const checkpoint& from,
                                  const optimizers::search_terms& terms) {
  optimizers::journal earlier;
  if (from.note(journal_note) != "1" || from.memories.size() != 1 ||
      !optimizers::read_journal(from.memories[0], terms.variables, terms.constraints, earlier)) {
    throw invalid_swarm("--resume", "it holds no journal of a search with these variables",
                        {run_cause::other_checkpoint});
  }
  auto reduced = std::make_shared<checkpoint>();
  reduced->round = {earlier.empty() ? 0
                                    : std::min(earlier.back()->round, run.options.rounds.max) - 1};
  reduced->states.resize(run.graph->members());
  reduced->host = from.host;
  reduced->notes = from.notes;
  run.resumed = std::move(reduced);
  return earlier;
}

}  // namespace

plan plan_shared_search(swarm_options options, const plug_ins& own, const run_context& context) {
  plan run;
  auto& o = run.options = std::move(options);
  if (o.nodes == 0 || o.nodes > search_workers_max) {
    throw invalid_swarm("swarm.nodes",
                        "a shared search has a thread for each node (accepted: 1 to " +
                            std::to_string(search_workers_max) + ')');
  }
  run.graph = *make_runnable_topology(starling::topology::star{}, o.nodes, o.seed);
  place_and_check_nodes(o, own, *run.graph);
  if (o.secure_aggregation.enabled) modules().add_buckets(run);  // the table reads them
  run.live.terms = terms_of(run);
  choose_best(o, own);
  auto rule = in_force(o.aggregation);
  if (!rule) throw invalid_swarm("aggregation.rule", rule.error());
  run.live.rules = std::make_shared<rule_schedule>(*std::move(rule));
  // To the monitor and to the hosts, its rounds are those of a synchronous star.
  if (o.rounds.mode == round_mode::asynchronous) o.rounds.mode = round_mode::synchronous;
  check_compatibility({run, own, context});
  check_variables(o);
  o.topology = starling::topology::star{};
  o.rounds.max = o.last_round();
  return run;
}

prepared prepare_shared_search(swarm_options options, const plug_ins& own) {
  search_plan search;
  auto& terms = search.terms;
  terms.is_asynchronous = options.rounds.mode == round_mode::asynchronous;
  prepared out{plan_shared_search(std::move(options), own, {}), {}, {}, {}};
  auto& run = out.run;
  const auto& o = run.options;
  auto calls = calls_of(out, own);
  for (auto& remark : calls.what->remarks()) out.data.remarks.push_back(std::move(remark));
  run.dimension = calls.variables.size();
  run.precision = messages::precision::float64;

  terms.variables = calls.variables;
  terms.constraints = o.search.constraints.size();
  terms.seed = o.seed;
  terms.policy = calls.what->space().policy;
  terms.start = o.start_point;
  choose_population(o, own, terms);
  check_start(terms);
  set_limits(o, terms);
  try {
    set_checks(run, terms);
  } catch (const std::invalid_argument& problem) {
    throw invalid_swarm("hosts.list", problem.what());
  }
  require_memory_for_population(o, run.dimension);

  search.time_limit = o.search.time_limit.count() > 0 || o.rounds.has_default_deadline()
                          ? o.search.time_limit
                          : o.rounds.deadline;
  const auto* box = dynamic_cast<const optimizers::black_box*>(calls.what.get());
  search.takes_batches = box != nullptr && box->takes_batches();
  const bool has_faults = o.adversaries.count > 0 || !o.faults.crashes.empty() ||
                          o.faults.work.count() > 0 || transports::emulates(o.emulate);
  if (!own.objective && std::holds_alternative<objective::function>(o.objective) &&
      o.hosts.list.empty() && !has_faults && !own.has_links)
    search.direct = calls.what;
  const auto remarks = out.data.remarks.size();
  try_population(terms, out);
  if (search.direct) out.data.remarks.resize(remarks);

  auto earlier = own.resumed ? resume_search(run, *own.resumed, terms) : optimizers::journal();
  run.search = std::make_shared<running_search>(std::move(search), o.search, std::move(calls),
                                                std::move(earlier));
  if (own.metrics) {
    run.metrics = [metrics = own.metrics, learned = out.learned,
                   held_out = out.data.test](const messages::tensor& point) {
      return metrics({point, learned.get(), held_out.get()});
    };
  }
  run.live.nodes = o.nodes;
  run.live.rounds_max = o.rounds.max;
  run.live.population = std::make_shared<population_schedule>(o.population);
  run.live.check = [](const auto&...) {
    return std::string("the workers of a shared search cannot be changed while it runs");
  };
  run.live.gate->begun({run.rounds_before()});
  return out;
}

}  // namespace starling::actors
