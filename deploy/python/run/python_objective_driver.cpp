#include "deploy/python/run/python_objective_driver.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <string>
#include <utility>

#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/results_driver.hpp"

namespace starling::python {

python_objective::python_objective(object function, optimizers::search_space space, bool batched,
                                   std::shared_ptr<trouble> told)
    : function_(share(std::move(function))),
      space_(std::move(space)),
      batched_(batched),
      told_(std::move(told)) {}

std::vector<double> python_objective::numbers_for(const object& argument) const try {
  if (told_->flag()) throw std::runtime_error("the run is ending");
  const auto found = (*function_)(argument);
  if (PyFloat_Check(found.get()) != 0) return {found.as_double()};
  const contiguous_array<double> numbers(found);
  return {numbers.values().begin(), numbers.values().end()};
} catch (const python_error& error) {
  error.restore();
  if (PyErr_ExceptionMatches(PyExc_Exception) == 0) told_->keep();
  PyErr_Clear();
  throw std::runtime_error(error.what());
}

double python_objective::evaluate(std::span<const double> point) const {
  double value = 0;
  evaluate_all(point, {&value, 1});
  return value;
}

void python_objective::evaluate_all(std::span<const double> points,
                                    std::span<double> values) const {
  const trouble::call running(*told_);
  if (batched_ || told_->flag()) std::ranges::fill(values, NAN);  // all fail together
  if (told_->flag()) return;
  const auto all = array_of(points, {values.size(), dimension()});
  const auto each = batched_ ? values.size() : 1;
  for (std::size_t i = 0; i < values.size(); i += each) {
    const auto numbers = numbers_for(batched_ ? all : all[i]);
    if (numbers.size() != each) throw std::invalid_argument("it has given too many numbers");
    std::ranges::copy(numbers, values.subspan(i).begin());
  }
}

object python_objective::argument_of(std::span<const optimizers::trial> batch) const {
  if (dimension() > 0) {
    if (!batched_) return array_of(batch.front().point, {dimension()});
    std::vector<double> points;
    for (const auto& one : batch) points.insert(points.end(), one.point.begin(), one.point.end());
    return array_of(std::span<const double>(points), {batch.size(), dimension()});
  }
  std::vector<object> points;
  for (const auto& one : batch) {
    const auto& point = points.emplace_back(object::dict());
    for (std::size_t i = 0; i < one.variables.size(); ++i)
      point.set(one.variables[i].name,
                object_of(optimizers::value_of(one.variables[i], one.point[i])));
  }
  return batched_ ? to_python(points) : points.front();
}

optimizers::outputs python_objective::call(const optimizers::trial& at) const {
  return call_all({&at, 1}).front();
}

std::vector<optimizers::outputs> python_objective::call_all(
    std::span<const optimizers::trial> batch) const {
  // The callback waits for the interpreter's lock, so it must outlast this thread's use of that.
  const auto thread = PyThread_get_thread_ident();
  const auto interrupt = [thread] {
    const gil_acquire gil;
    PyThreadState_SetAsyncExc(thread, PyExc_TimeoutError);
  };
  const std::stop_callback on_stop(batch.front().stop, interrupt);
  const trouble::call running(*told_);
  if (batch.front().stop.stop_requested()) throw std::runtime_error("the call was stopped");
  const auto numbers = numbers_for(argument_of(batch));
  const auto each = numbers.size() / batch.size();
  std::vector<optimizers::outputs> all;
  for (auto next = numbers.begin(); each > 0 && all.size() < batch.size();
       next += std::ssize(all.back().constraints) + 1)
    all.emplace_back(*next, std::vector(next + 1, next + static_cast<std::ptrdiff_t>(each)));
  if (all.empty()) throw std::invalid_argument("it has given too few numbers");
  return all;
}

}  // namespace starling::python
