#include <algorithm>
#include <cmath>
#include <functional>
#include <sstream>

#include "actors/core/checkpoint/saved_reader.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/validation_split.hpp"
#include "actors/workloads/search/guarded_objective_driver.hpp"
#include "actors/workloads/search/searchers.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/black_box.hpp"
#include "optimizers/core/gradient/gradient_walker.hpp"
#include "optimizers/core/metrics/held_out.hpp"
#include "optimizers/particle.hpp"
#include "optimizers/search/problems/catalogue.hpp"
#include "optimizers/search/problems/model_objective.hpp"
#include "optimizers/search/shared/rescaled_population.hpp"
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

/// Whether the optimizer measures all coordinates with one length, which fails in such a box. Where
/// it only does worse, earlier results are kept and the run warns.
bool needs_unit_box(plan& run, const strategy::swarm& how, const optimizers::search_space& box) {
  const auto* pso = std::get_if<strategy::pso>(&how);
  const bool is_cma = std::holds_alternative<strategy::cma_es>(how);
  if (!is_cma && !std::holds_alternative<strategy::firefly>(how) &&
      (pso == nullptr || pso->variant != strategy::pso::variant::standard_2011))
    return false;
  const double ratio = optimizers::width_ratio(box);  // 0 if all are fixed
  const bool has_fixed = !std::ranges::equal(box.low, box.high, std::not_equal_to());
  if (ratio >= 1e6 || (is_cma && has_fixed && ratio > 0)) return true;
  if (ratio > 1e3) {
    run.warn(run_cause::unusual_setting,
             "the widths of the coordinates differ by a factor of " +
                 messages::describe(messages::measure::count, ratio) +
                 ", which hinders this optimizer\nhint: rescale them, or set objective.shared: "
                 "true, which searches in the unit box");
  }
  return false;
}

const guarded_objective* guard_of(const plan& run) {
  return dynamic_cast<const guarded_objective*>(run.objective.get());
}

void stop_if_all_fail(const plan& run, round_report& /*round*/, std::optional<stop_reason>& stop) {
  constexpr std::uint64_t first_failures_max = 30;
  if (guard_of(run) == nullptr) return;
  const auto tally = guard_of(run)->failures();
  if (!tally.has_succeeded && tally.failed >= first_failures_max)
    stop = stop_reason::evaluations_failed;
}

void explain_failures(const plan& run, run_result& result) {
  const auto tally =
      guard_of(run) != nullptr ? guard_of(run)->failures() : guarded_objective::tally();
  if (tally.failed == 0 || result.stopped_by == stop_reason::interrupted) return;
  const auto text = " evaluations have failed; the first: " + tally.first_error;
  if (tally.has_succeeded)
    return result.warn(run_cause::code_warning, messages::grouped(tally.failed) + text);
  result.stopped_by = stop_reason::evaluations_failed;
  result.detail = "all " + messages::grouped(tally.failed) + text;
  result.model = {};
}

/// Points are float64 and have a value; the best of them is what the swarm found.
void add_particles(prepared& out, const plug_ins& own,
                   std::shared_ptr<const optimizers::objective> what) {
  auto& run = out.run;
  // Ants, and an optimizer of the program's own, may need more of it than its values.
  if (own.objective && !own.population &&
      dynamic_cast<const optimizers::tours*>(what.get()) == nullptr)
    what = std::make_shared<const guarded_objective>(what);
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
    if (needs_unit_box(run, how, what->space())) {
      make = [inner = make](const optimizers::population_task& t) {
        return optimizers::rescaled_population(inner, t);
      };
    }
    if (run.options.nodes == 1 && task.particles == 1) {
      run.warn(run_cause::unusual_setting,
               "one node with one particle is no swarm, and finds little\nhint: raise "
               "strategy.particles, or set objective.shared: true");
    }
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

std::shared_ptr<const optimizers::objective> objective_of(prepared& out, const plug_ins& own) {
  if (own.objective) {
    if (own.objective->dimension() == 0 &&
        dynamic_cast<const optimizers::black_box*>(own.objective.get()) != nullptr)
      throw invalid_swarm("objective.variables", "the function needs at least one variable");
    check_space(own.objective->space());
    return own.objective;
  }
  const auto& o = out.run.options;
  if (const auto* loss = std::get_if<objective::training_loss>(&o.objective)) {
    out.data = load_data(o, own);
    reject_missing_codes(out.data, own);
    note_schema(out.run, out.data);
    out.learned = model_for(o, own, out.data);
    const auto data = evaluated_part(out.data, o);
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

void register_search(registry& into) {
  into.add_searchers = plan_search;
  into.plan_shared_search = plan_shared_search;
  into.prepare_shared_search = prepare_shared_search;
  into.workload_rejections.add(reject_with_shared_search);
  into.workload_warnings.add(warn_with_shared_search);
  into.round_closed.add(stop_if_all_fail);
  into.summarise.add(explain_failures);
}

}  // namespace starling::actors
