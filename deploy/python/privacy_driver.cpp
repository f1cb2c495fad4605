// The privacy accountant and its inverse, and the steps of DP-SGD.

#include <array>
#include <stdexcept>

#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/privacy_driver.hpp"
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

using steps_pointer = std::shared_ptr<optimizers::private_steps>;
constexpr const char* steps_capsule = "starling.private_steps";

/// Arguments: handle, rows. Returns the batch's positions and a secret seed, or None.
object private_step_begin(const object& arguments) {
  auto& steps = *from_capsule<steps_pointer>(arguments[0], steps_capsule);
  const auto rows = arguments[1].as_count();
  std::vector<std::uint32_t> positions;
  const bool paid = [&] {
    const gil_release unlocked;
    return steps.begin(rows, positions);
  }();
  if (!paid) return {};
  std::array<std::uint64_t, 1> seed{};
  steps.draw_seeds(seed);
  return tuple_of(positions, seed[0]);
}

/// Arguments: handle, the clipped sum. Returns the noisy gradient.
object private_step_finish(const object& arguments) {
  auto& steps = *from_capsule<steps_pointer>(arguments[0], steps_capsule);
  auto sum = tensor_of(arguments[1]);
  if (sum.size() > steps.dimension())
    throw std::invalid_argument("with row privacy, no parameter may be unfrozen during the run");
  {
    const gil_release unlocked;
    steps.finish(sum.mutate());
  }
  return array_of<float>(sum.values(), {sum.size()});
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

object dict_of(const steps_pointer& steps) {
  auto out = object::dict();
  out.set("handle", to_capsule(std::make_unique<steps_pointer>(steps), steps_capsule));
  out.set("count", steps->per_round());
  out.set("clip", steps->clip());
  out.set("rows", steps->options().samples.value);
  out.set("sample_rate", steps->options().sample_rate);
  return out;
}

PyMethodDef* privacy_functions() {
  static PyMethodDef functions[] = {function_entry<privacy_epsilon>("privacy_epsilon"),
                                    function_entry<privacy_noise>("privacy_noise"),
                                    function_entry<private_step_begin>("private_step_begin"),
                                    function_entry<private_step_finish>("private_step_finish"),
                                    {}};
  return functions;
}

}  // namespace starling::python
