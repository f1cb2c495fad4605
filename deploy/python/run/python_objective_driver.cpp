#include "deploy/python/run/python_objective_driver.hpp"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <string>
#include <utility>

#include "deploy/python/arrays_driver.hpp"

namespace starling::python {

python_objective::python_objective(object function, optimizers::search_space space, bool batched,
                                   std::shared_ptr<trouble> told)
    : function_(share(std::move(function))),
      space_(std::move(space)),
      batched_(batched),
      told_(std::move(told)) {}

double python_objective::evaluate(std::span<const double> point) const {
  double value = 0;
  evaluate_all(point, {&value, 1});
  return value;
}

void python_objective::evaluate_all(std::span<const double> points,
                                    std::span<double> values) const {
  std::ranges::fill(values, std::numeric_limits<double>::infinity());
  const trouble::call running(*told_);
  if (told_->flag()) return;
  try {
    const auto all = array_of(points, {values.size(), dimension()});
    if (!batched_) {
      for (std::size_t i = 0; i < values.size(); ++i) values[i] = (*function_)(all[i]).as_double();
      return;
    }
    const contiguous_array<double> found((*function_)(all));
    if (found.values().size() != values.size()) {
      throw std::invalid_argument("a batched objective is given " + std::to_string(values.size()) +
                                  " points and gives back as many values");
    }
    std::ranges::copy(found.values(), values.begin());
  } catch (...) {
    told_->keep();
  }
}

}  // namespace starling::python
