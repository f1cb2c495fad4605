#include <cmath>
#include <sstream>

#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/task/learning.hpp"
#include "optimizers/core/gradient/gradient_walker.hpp"
#include "optimizers/core/metrics/held_out.hpp"
#include "optimizers/particle.hpp"
#include "optimizers/search/problems/catalogue.hpp"
#include "optimizers/search/problems/model_objective.hpp"
#include "optimizers/search/swarm/catalogue.hpp"

namespace starling::actors {

using messages::node_id;

namespace {

void check_space(const optimizers::search_space& box) {
  if (box.low.empty() || box.low.size() != box.high.size()) {
    throw invalid_swarm("objective", "the search space has " + std::to_string(box.low.size()) +
                                         " lower and " + std::to_string(box.high.size()) +
                                         " upper bounds (accepted: as many of each, at least one)");
  }
  for (std::size_t i = 0; i < box.dimension(); ++i) {
    if (box.low[i] <= box.high[i] && std::isfinite(box.high[i] - box.low[i])) continue;
    std::ostringstream text;
    text << "coordinate " << i << " of the search space is from " << box.low[i] << " to "
         << box.high[i] << " (accepted: finite bounds, with low at most high)";
    throw invalid_swarm("objective", text.str());
  }
}

/// The point of `objective.start`; empty where there is none. Throws: invalid_swarm.
messages::tensor checked_start(const optimizers::objective& what, std::span<const double> point) {
  if (point.empty()) return {};
  const auto& box = what.space();
  std::ostringstream text;
  text << "the point of objective.start or --start-from ";
  if (point.size() != box.dimension()) {
    text << "has " << point.size() << " coordinates (accepted: " << box.dimension() << ')';
    throw invalid_swarm("objective.start", text.str());
  }
  if (dynamic_cast<const optimizers::tours*>(&what) != nullptr &&
      optimizers::tour_of(point).empty()) {
    text << "is no tour (accepted: each of 0 to " << point.size() - 1 << " once)";
    throw invalid_swarm("objective.start", text.str());
  }
  for (std::size_t i = 0; i < point.size(); ++i) {
    if (point[i] >= box.low[i] && point[i] <= box.high[i]) continue;
    text << "has " << point[i] << " as coordinate " << i << " (accepted: " << box.low[i] << " to "
         << box.high[i] << ')';
    throw invalid_swarm("objective.start", text.str());
  }
  return messages::tensor(point);
}

/// What is minimised; also what is learned where that is a model's loss.
/// Throws: invalid_swarm.
std::shared_ptr<const optimizers::objective> objective_of(prepared& out, const plug_ins& own) {
  if (own.objective) {
    check_space(own.objective->space());
    return own.objective;
  }
  const auto& o = out.run.options;
  if (const auto* loss = std::get_if<objective::training_loss>(&o.objective)) {
    out.data = load_data(o, own);
    out.learned = model_for(o, own, out.data);
    const auto& data = out.data;
    out.run.evaluate =
        [test = optimizers::test_evaluator(out.learned, data.test, o.evaluation.samples)](
            const messages::tensor& point) { return test(optimizers::in_float32(point)); };
    out.run.examine = [learned = out.learned, test = data.test, scaled = data.target,
                       threshold = data.threshold,
                       most = o.evaluation.samples](const messages::tensor& point) {
      return optimizers::look_into(*learned, test.get(), most, optimizers::in_float32(point),
                                   scaled, {}, threshold);
    };
    return std::make_shared<const optimizers::model_objective>(out.learned, data.train, *loss);
  }
  auto made = optimizers::make_objective(o.objective);
  if (!made) throw invalid_swarm("objective", made.error());
  return *std::move(made);
}

/// Gradients need a slope, and one that they can follow in float32.
void add_walkers(prepared& out, const std::shared_ptr<const optimizers::objective>& what,
                 const strategy::gradient& how) {
  auto& run = out.run;
  if (dynamic_cast<const optimizers::differentiable*>(what.get()) == nullptr) {
    throw invalid_swarm("strategy.kind", "objective '" + std::string(what->name()) +
                                             "' has no gradient: choose a swarm optimizer");
  }
  run.dimension = what->dimension();
  const auto given = checked_start(*what, run.options.start_point);
  run.initial = given.empty() ? optimizers::walkers_start(*what, run.options.seed)
                              : optimizers::in_float32(given);
  run.evaluate = [what](const messages::tensor& point) {
    return optimizers::value_at(*what, point);
  };
  run.strategies = [=, start = run.initial, seed = run.options.seed](node_id) {
    return std::make_unique<optimizers::gradient_walker>(how, what, start, seed);
  };
}

/// Points are float64 and have a value; the best of them is what the swarm found.
void add_particles(prepared& out, const plug_ins& own,
                   const std::shared_ptr<const optimizers::objective>& what) {
  auto& run = out.run;
  run.objective = what;
  run.dimension = what->dimension();
  run.precision = messages::precision::float64;
  require_memory_for_round(run);
  const auto how = strategy::as<strategy::swarm>(run.options.strategy).value_or(strategy::pso{});
  const optimizers::population_task task{
      what,
      {},
      run.options.nodes,
      run.options.seed,
      std::visit([](const auto& h) { return h.work.particles; }, how),
      checked_start(*what, run.options.start_point)};
  auto make = own.population;
  if (!make) {
    if (auto trial = optimizers::make_population(how, task); !trial) {
      throw invalid_swarm("strategy.kind", trial.error());
    }
    make = [how](const optimizers::population_task& t) {
      return *optimizers::make_population(how, t);
    };
  }
  run.strategies = [=, generations = optimizers::generations_of(how)](node_id id) {
    auto mine = task;
    mine.node = id;
    return std::make_unique<optimizers::particle>(make(std::move(mine)), what, id, generations);
  };
}

void plan_search(prepared& out, const plug_ins& own) {
  const auto what = objective_of(out, own);
  for (auto& remark : what->remarks()) out.data.remarks.push_back(std::move(remark));
  const auto how = gradient_strategy(out.run.options);
  if (how && !own.population) return add_walkers(out, what, *how);
  add_particles(out, own, what);
}

}  // namespace

void register_search(registry& into) {
  into.add_searchers = plan_search;
}

}  // namespace starling::actors
