// The rows of the compatibility table for a shared search.

#include "actors/core/compatibility/features.hpp"
#include "actors/workloads/search/searchers.hpp"

namespace starling::actors {

namespace {

using features::facts;

constexpr feature shared_search_feature{
    "a shared search", [](facts f) { return f.task_known() && f.options.has_shared_search(); }};

bool names_key_for_islands(facts f, conflict& found) {
  const char* const key = f.own.graph ? "topology.kind" : key_for_islands(f.options);
  if (key != nullptr) found.key = found.setting = key;
  return key != nullptr;
}

}  // namespace

void reject_with_shared_search(std::vector<incompatibility>& rows) {
  rows.push_back(
      {{"objective.shared: false", [](facts f) { return f.options.search.shared == false; }},
       {"objective.kind: process, or variables, constraints, evaluations or a time limit",
        [](facts f) { return f.options.needs_shared_search(); }},
       "these need one population with one journal",
       "remove objective.shared"});
  rows.push_back({{"the program's own clients",
                   [](facts f) {
                     return f.task_known() && !f.searches &&
                            !std::holds_alternative<objective::none>(f.options.objective);
                   }},
                  shared_search_feature,
                  "they train a model",
                  "remove objective.kind and the other keys of that section"});
  rows.push_back(
      {{"objective.kind: none", [](facts f) { return f.task_known() && !f.searches; }},
       {"objective.shared, variables, constraints, evaluations, time_limit or target",
        [](facts f) { return f.options.has_shared_search() || f.options.search.target; }},
       "nothing is searched for",
       "set objective.kind, such as process with objective.command"});
  rows.push_back(
      {{"topology.kind other than star, population.*, rounds.sample, faults.absent, "
        "faults.absences, reputations, aggregation.changes, hosts.sparse or observer hosts",
        [](facts) { return true; }},
       shared_search_feature,
       "it has one population, and nodes only evaluate its points",
       "remove it; strategy.neighbourhood connects the particles of one population",
       names_key_for_islands});
  rows.push_back({{"strategy.kind: ant_colony, or objective.kind: tsp",
                   [](facts f) {
                     return f.strategy_is<strategy::ant_colony>() ||
                            std::holds_alternative<objective::tsp>(f.options.objective);
                   }},
                  shared_search_feature,
                  "ants read the distances, and not only the values of points",
                  "limit the search with rounds.max"});
  rows.push_back({{"strategy.kind other than a swarm optimizer",
                   [](facts f) {
                     return !f.own.population && !strategy::as<strategy::swarm>(f.options.strategy);
                   }},
                  shared_search_feature,
                  "it has only values, and no gradient",
                  "use strategy.kind: cma_es"});
  rows.push_back({{"adversaries.attack other than false_best and drop",
                   [](facts f) {
                     const auto& all = f.options.adversaries;
                     return all.count > 0 &&
                            (f.own.attack ||
                             !(std::holds_alternative<attack::false_best>(all.how) ||
                               std::holds_alternative<attack::drop>(all.how)));
                   }},
                  shared_search_feature,
                  "a node sends only values",
                  "use false_best or drop"});
  rows.push_back({{"the program's own rule or round stages",
                   [](facts f) { return f.own.rules || !f.own.stages.empty(); }},
                  shared_search_feature,
                  "nothing is aggregated",
                  "remove it, or set objective.shared: false"});
  rows.push_back({{"data.name", [](facts f) { return !f.options.data_name.empty(); }},
                  shared_search_feature,
                  "the sites of a federation run only what their stewards can review",
                  "run the search on hosts"});
  rows.push_back({{"rounds.until_loss_below that is negative",
                   [](facts f) { return f.options.rounds.until_loss_below < 0; }},
                  {"the library's own models", [](facts f) { return f.task_known() && f.learns; }},
                  "their loss is never negative",
                  "use a positive value"});
}

void warn_with_shared_search(std::vector<incompatibility>& rows) {
  rows.push_back({{"rounds.quorum, rounds.deadlines_missed_max, rounds.staleness_max, "
                   "rounds.staleness_exponent, rounds.deadline_deviations, evaluation.every"},
                  shared_search_feature,
                  "a point that fails or is lost does not hold up the others"});
  rows.push_back({{"rounds.mode: semi_synchronous",
                   [](facts f) { return f.options.rounds.mode == round_mode::semi_synchronous; }},
                  shared_search_feature,
                  "a generation needs all its values, unless the mode is asynchronous"});
}

}  // namespace starling::actors
