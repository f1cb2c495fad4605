// The privacy accountant and its inverse.

#include <stdexcept>

#include "deploy/python/module_driver.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"

namespace starling::python {

namespace {

object privacy_epsilon(const object& arguments) {
  const optimizers::gaussian_steps steps{.noise = arguments[0].as_double(),
                                         .sample_rate = arguments[1].as_double(),
                                         .steps = arguments[2].as_count()};
  const double delta = arguments[3].as_double();
  auto problem = optimizers::steps_problem(steps);
  if (problem.empty()) problem = optimizers::delta_problem(delta);
  if (!problem.empty()) throw std::invalid_argument(problem);
  const double epsilon = [&] {
    const gil_release unlocked;
    return optimizers::epsilon_spent(steps, delta);
  }();
  return to_python(epsilon);
}

object privacy_noise(const object& arguments) {
  const optimizers::privacy_budget budget{.epsilon = arguments[0].as_double(),
                                          .delta = arguments[3].as_double()};
  const optimizers::planned_steps plan{.sample_rate = arguments[1].as_double(),
                                       .steps = arguments[2].as_count()};
  const auto noise = [&] {
    const gil_release unlocked;
    return optimizers::noise_for_budget(budget, plan);
  }();
  if (!noise) throw std::invalid_argument(noise.error());
  return to_python(*noise);
}

}  // namespace

PyMethodDef* privacy_functions() {
  static PyMethodDef functions[] = {function_entry<privacy_epsilon>("privacy_epsilon"),
                                    function_entry<privacy_noise>("privacy_noise"),
                                    {}};
  return functions;
}

}  // namespace starling::python
