// Minimises a function of named variables under a constraint, with exactly 600 calls. Some of them
// throw, as a solver does that does not converge.
//
// Run:    ./14_search
// Prints: the best point. Status 0 when it is near the minimum, 1 at width 2 with 3 ribs.

#include <cmath>
#include <iostream>
#include <stdexcept>

#include <starling/starling.hpp>

using namespace starling;

namespace {

optimizers::outputs simulate(const optimizers::trial& at) {
  if (at["width"] > 9) throw std::runtime_error("the solver has not converged");
  const double mass = std::pow(at["width"] - 1, 2) + std::abs(at["ribs"] - 3);
  return {mass, {2 - at["width"]}};  // feasible where the second is at most 0
}

}  // namespace

int main() {
  const search_problem problem{
      .variables = {objective::logarithmic("width", 0.1, 10), objective::integer("ribs", 0, 8)},
      .function = simulate,
      .constraints = {"stress"}};
  const auto result = swarm_builder().build().search(problem).max_evaluations(600).run();
  if (!result.succeeded()) return 1;
  const auto& best = *result.search;
  std::cout << result.loss << " at width " << std::get<double>(best["width"]) << " with "
            << std::get<std::int64_t>(best["ribs"]) << " ribs\n";
  return result.loss < 1.001 ? 0 : 1;
}
