#include <limits>
#include <type_traits>

#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/modules/workloads/search_keys.hpp"

// What is minimised, and the swarm optimizers that do it.

namespace starling::deploy {
namespace {

constexpr double real_max = std::numeric_limits<double>::max();
constexpr auto strategy_of = &swarm_options::strategy;
constexpr auto objective_of = &swarm_options::objective;

using pso_variant = enum strategy::pso::variant;
using ants_variant = enum strategy::ant_colony::variant;
using evolution_variant = enum strategy::differential_evolution::variant;

value<pso_variant> words_of(const strategy::pso&) {
  return one_of<pso_variant>({{"constriction", pso_variant::constriction},
                              {"inertia", pso_variant::inertia},
                              {"standard_2006", pso_variant::standard_2006},
                              {"standard_2007", pso_variant::standard_2007},
                              {"standard_2011", pso_variant::standard_2011},
                              {"fully_informed", pso_variant::fully_informed}});
}
value<ants_variant> words_of(const strategy::ant_colony&) {
  return one_of<ants_variant>({{"ant_system", ants_variant::ant_system},
                               {"elitist", ants_variant::elitist},
                               {"rank_based", ants_variant::rank_based},
                               {"max_min", ants_variant::max_min},
                               {"colony_system", ants_variant::colony_system}});
}
value<evolution_variant> words_of(const strategy::differential_evolution&) {
  return one_of<evolution_variant>({{"rand_1", evolution_variant::rand_1},
                                    {"best_1", evolution_variant::best_1},
                                    {"current_to_best_1", evolution_variant::current_to_best_1}});
}

/// The one key whose words differ from kind to kind.
key variant_key() {
  key made = described(
      {"strategy.variant", set_by::request, hold::on_resume, scope::training}, "word",
      "pso: " + words_of(strategy::pso{}).accepted +
          "; ant_colony: " + words_of(strategy::ant_colony{}).accepted +
          "; differential_evolution: " + words_of(strategy::differential_evolution{}).accepted,
      "The variant of the algorithm.");
  made.read = [](const node& from, const std::filesystem::path& folder,
                 swarm_options& options) -> outcome {
    return std::visit(
        [&](auto& held) -> outcome {
          if constexpr (requires { words_of(held); }) {
            return words_of(held).read(from, folder, held.variant);
          } else {
            return std::nullopt;
          }
        },
        options.strategy);
  };
  made.write = [](const swarm_options& options) -> std::optional<std::string> {
    return std::visit(
        [](const auto& held) -> std::optional<std::string> {
          if constexpr (requires { words_of(held); }) {
            return words_of(held).write(held.variant);
          } else {
            return std::nullopt;
          }
        },
        options.strategy);
  };
  return made;
}

void add_objective(std::vector<key>& all) {
  all.push_back(choice_key<objective::options>(
      {"objective.kind", set_by::request, hold::all_hosts, scope::training},
      "The objective to minimise.", [](swarm_options& o) { return &o.objective; },
      kind<objective::none>{"none", "no objective: a model is trained"},
      kind<objective::function>{"function", "a standard benchmark function"},
      kind<objective::tsp>{"tsp",
                           "the tour length of a travelling salesman problem in a TSPLIB file"},
      kind<objective::training_loss>{
          "training_loss",
          "the model's loss on the training data, as a function of its parameters"},
      kind<objective::process>{"process",
                               "any program, which reads a point and prints its value"}));
  all.push_back(held_key({"objective.name", set_by::request, hold::all_hosts, scope::training},
                         text(64, false), "The name of the benchmark function.", objective_of,
                         [](auto& f) -> decltype(&f.name) { return &f.name; }));
  all.push_back(held_key({"objective.dimension", set_by::request, hold::all_hosts, scope::training},
                         whole<std::size_t>(1, 1'000'000), "The dimension of the search space.",
                         objective_of,
                         [](auto& f) -> decltype(&f.dimension) { return &f.dimension; }));
  all.push_back(held_key({"objective.low", set_by::request, hold::all_hosts, scope::training},
                         real<double>({-real_max, real_max}),
                         "The lower bound of each coordinate. If it equals `high`, the function's "
                         "standard bounds apply.",
                         objective_of, [](auto& f) -> decltype(&f.low) { return &f.low; }));
  all.push_back(held_key({"objective.high", set_by::request, hold::all_hosts, scope::training},
                         real<double>({-real_max, real_max}), "The upper bound of each coordinate.",
                         objective_of, [](auto& f) -> decltype(&f.high) { return &f.high; }));
  all.push_back(held_key({"objective.path", set_by::file, hold::on_resume, scope::training}, path(),
                         "The TSPLIB (.tsp) file.", objective_of,
                         [](auto& f) -> decltype(&f.path) { return &f.path; }));
  all.back().required = true;
  all.push_back(held_key({"objective.optimum", set_by::request, hold::all_hosts, scope::training},
                         whole<std::uint64_t>(0, 1'000'000'000'000),
                         "The length of the optimal tour. 0 means unknown.", objective_of,
                         [](auto& f) -> decltype(&f.optimum) { return &f.optimum; }));
  all.push_back(held_key({"objective.width", set_by::request, hold::all_hosts, scope::training},
                         real<double>({0, 1e6, true}), "Each parameter is bounded by ± this value.",
                         objective_of, [](auto& f) -> decltype(&f.width) { return &f.width; }));
  all.push_back(held_key({"objective.examples", set_by::request, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, count_max),
                         "Compute the loss on the first this many examples. 0 uses all.",
                         objective_of,
                         [](auto& f) -> decltype(&f.examples) { return &f.examples; }));
  all.push_back(make_key({"objective.start", set_by::request, hold::all_hosts, scope::training},
                         list(real<double>({-real_max, real_max}), 0, 1'000'000),
                         "A point to start from: a swarm optimizer's result is no worse than "
                         "it. For `tsp`, a tour of the cities from 0. Empty: all are drawn.",
                         [](auto& o) { return &o.start_point; }));
  all.push_back(
      held_key({"objective.bounds", set_by::request, hold::all_hosts, scope::training},
               one_of<enum objective::bounds>({{"clamp", objective::bounds::clamp},
                                               {"reflect", objective::bounds::reflect},
                                               {"resample", objective::bounds::resample}}),
               "How a coordinate outside the bounds is handled: clamped to the bound, reflected, "
               "or resampled.",
               objective_of, [](auto& f) -> decltype(&f.bounds) { return &f.bounds; }));
}

void add_particle_swarm(std::vector<key>& all) {
  all.push_back(held_key(
      {"strategy.particles", set_by::request, hold::on_resume, scope::training},
      whole<std::size_t>(0, 1'000'000),
      "The population size per node, or of a shared search. 0 uses the optimizer's "
      "standard size, and so does 1 in a shared search.",
      strategy_of, [](auto& s) -> decltype(&s.work.particles) { return &s.work.particles; }));
  all.push_back(variant_key());
  using around = enum strategy::pso::neighbourhood;
  all.push_back(
      held_key({"strategy.neighbourhood", set_by::request, hold::on_resume, scope::training},
               one_of<around>({{"as_published", around::as_published},
                               {"everybody", around::everybody},
                               {"ring", around::ring},
                               {"adaptive_random", around::adaptive_random}}),
               "The neighbourhood topology among the particles of one node.", strategy_of,
               [](auto& s) -> decltype(&s.neighbourhood) { return &s.neighbourhood; }));
  all.push_back(held_key({"strategy.informants", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(0, 1'000'000),
                         "The number of neighbours in a ring (0 means 2), or the number of "
                         "particles that each one informs with `adaptive_random` (0 means 3).",
                         strategy_of,
                         [](auto& s) -> decltype(&s.informants) { return &s.informants; }));
  all.push_back(held_key({"strategy.inertia", set_by::request, hold::on_resume, scope::training},
                         real<double>({0, 10}),
                         "The constriction coefficient χ or inertia weight w. For the `inertia` "
                         "variant, this is the initial weight.",
                         strategy_of, [](auto& s) -> decltype(&s.inertia) { return &s.inertia; }));
  all.push_back(
      held_key({"strategy.inertia_end", set_by::request, hold::on_resume, scope::training},
               real<double>({0, 10}), "`inertia` variant: the final inertia weight.", strategy_of,
               [](auto& s) -> decltype(&s.inertia_end) { return &s.inertia_end; }));
  all.push_back(held_key(
      {"strategy.inertia_steps", set_by::request, hold::on_resume, scope::training},
      whole<std::uint64_t>(1, count_max),
      "`inertia` variant: the number of generations from the initial to the final weight.",
      strategy_of, [](auto& s) -> decltype(&s.inertia_steps) { return &s.inertia_steps; }));
  all.push_back(held_key(
      {"strategy.attraction", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 10}),
      "The acceleration coefficient (c) towards both the personal and the neighbourhood best.",
      strategy_of, [](auto& s) -> decltype(&s.attraction) { return &s.attraction; }));
  all.push_back(
      held_key({"strategy.velocity_max", set_by::request, hold::on_resume, scope::training},
               real<double>({0, 1e6}),
               "The maximum velocity per coordinate, relative to the width of the search "
               "space. 0 means no limit.",
               strategy_of, [](auto& s) -> decltype(&s.velocity_max) { return &s.velocity_max; }));
}

void add_fireflies(std::vector<key>& all) {
  all.push_back(held_key({"strategy.randomness", set_by::request, hold::on_resume, scope::training},
                         real<double>({0, 1e6}), "The initial size of the random step (α).",
                         strategy_of,
                         [](auto& s) -> decltype(&s.randomness) { return &s.randomness; }));
  all.push_back(held_key(
      {"strategy.randomness_decay", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 1, true}), "The factor by which `randomness` decays after each generation.",
      strategy_of, [](auto& s) -> decltype(&s.randomness_decay) { return &s.randomness_decay; }));
  all.push_back(
      held_key({"strategy.attractiveness", set_by::request, hold::on_resume, scope::training},
               real<double>({0, 1e6}), "The attractiveness at distance 0 (β0).", strategy_of,
               [](auto& s) -> decltype(&s.attractiveness) { return &s.attractiveness; }));
  all.push_back(held_key(
      {"strategy.absorption", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 1e6}),
      "The light absorption coefficient (γ): how fast attractiveness falls with squared distance.",
      strategy_of, [](auto& s) -> decltype(&s.absorption) { return &s.absorption; }));
  all.push_back(held_key(
      {"strategy.distance_unit", set_by::request, hold::on_resume, scope::training},
      real<double>({0, real_max}),
      "The unit of distances and steps. 0 uses the mean distance to the nearest "
      "firefly when all are placed at random.",
      strategy_of, [](auto& s) -> decltype(&s.distance_unit) { return &s.distance_unit; }));
}

void add_ants(std::vector<key>& all) {
  using search = enum strategy::ant_colony::local_search;
  all.push_back(held_key(
      {"strategy.local_search", set_by::request, hold::on_resume, scope::training},
      one_of<search>(
          {{"none", search::none}, {"two_opt", search::two_opt}, {"three_opt", search::three_opt}}),
      "The local search that improves each tour before pheromone is deposited.", strategy_of,
      [](auto& s) -> decltype(&s.local_search) { return &s.local_search; }));
  all.push_back(held_key(
      {"strategy.pheromone_weight", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 100}), "The pheromone exponent (α). A colony takes at most 20.", strategy_of,
      [](auto& s) -> decltype(&s.pheromone_weight) { return &s.pheromone_weight; }));
  all.push_back(held_key(
      {"strategy.distance_weight", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 100}),
      "The distance heuristic's exponent (β). A colony takes at most 20; 0 uses the variant's "
      "standard value.",
      strategy_of, [](auto& s) -> decltype(&s.distance_weight) { return &s.distance_weight; }));
  all.push_back(
      held_key({"strategy.evaporation", set_by::request, hold::on_resume, scope::training},
               real<double>({0, 1}),
               "The pheromone evaporation rate (ρ). 0 uses the variant's standard value.",
               strategy_of, [](auto& s) -> decltype(&s.evaporation) { return &s.evaporation; }));
  all.push_back(held_key(
      {"strategy.exploitation", set_by::request, hold::on_resume, scope::training},
      fraction<double>(), "Ant colony system: the probability of taking the best edge (q0).",
      strategy_of, [](auto& s) -> decltype(&s.exploitation) { return &s.exploitation; }));
  all.push_back(held_key(
      {"strategy.local_evaporation", set_by::request, hold::on_resume, scope::training},
      fraction<double>(),
      "Ant colony system: the evaporation rate of the local pheromone update (ξ).", strategy_of,
      [](auto& s) -> decltype(&s.local_evaporation) { return &s.local_evaporation; }));
  all.push_back(
      held_key({"strategy.elitists", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(0, 1'000'000),
               "Elitist variant: the weight of the best tour. 0 means the number of cities.",
               strategy_of, [](auto& s) -> decltype(&s.elitists) { return &s.elitists; }));
  all.push_back(held_key({"strategy.ranks", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(1, 1'000'000),
                         "Rank-based variant: the number of tours that deposit pheromone.",
                         strategy_of, [](auto& s) -> decltype(&s.ranks) { return &s.ranks; }));
  all.push_back(
      held_key({"strategy.candidates", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, 1'000'000),
               "The size of the candidate list: the nearest cities, which are considered first.",
               strategy_of, [](auto& s) -> decltype(&s.candidates) { return &s.candidates; }));
}

void add_others(std::vector<key>& all) {
  all.push_back(held_key({"strategy.weight", set_by::request, hold::on_resume, scope::training},
                         real<double>({0, 10, true}), "The differential weight (F).", strategy_of,
                         [](auto& s) -> decltype(&s.weight) { return &s.weight; }));
  all.push_back(held_key({"strategy.crossover", set_by::request, hold::on_resume, scope::training},
                         fraction<double>(), "The crossover probability (CR).", strategy_of,
                         [](auto& s) -> decltype(&s.crossover) { return &s.crossover; }));
  all.push_back(held_key(
      {"strategy.step", set_by::request, hold::on_resume, scope::training},
      real<double>({0, 10, true}),
      "The initial standard deviation per coordinate, relative to the width of the search space.",
      strategy_of, [](auto& s) -> decltype(&s.step) { return &s.step; }));
  all.push_back(held_key(
      {"strategy.limit", set_by::request, hold::on_resume, scope::training},
      whole<std::size_t>(0, count_max),
      "The number of failed trials before a food source is abandoned. 0 means sources × dimension.",
      strategy_of, [](auto& s) -> decltype(&s.limit) { return &s.limit; }));
  all.push_back(
      held_key({"strategy.generations", set_by::request, hold::on_resume, scope::training},
               whole<std::uint64_t>(1, count_max),
               "The number of generations over which the search radius shrinks to zero.",
               strategy_of, [](auto& s) -> decltype(&s.generations) { return &s.generations; }));
}

}  // namespace

std::vector<key> swarm_strategy_keys() {
  std::vector<key> all;
  add_particle_swarm(all);
  add_fireflies(all);
  add_ants(all);
  add_others(all);
  return all;
}

std::vector<key> objective_keys() {
  std::vector<key> all;
  add_objective(all);
  add_search_keys(all);
  return all;
}

}  // namespace starling::deploy
