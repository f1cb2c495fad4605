#pragma once

#include "deploy/python/object_driver.hpp"
#include "deploy/python/run/run_errors_driver.hpp"
#include "optimizers/objective.hpp"

namespace starling::python {

/// A Python function over a box: of many points at once where it is batched, an array of n × d in
/// and n values out; else of one point.
class python_objective final : public optimizers::objective {
 public:
  /// Wants the interpreter's lock, as nothing else here does.
  python_objective(object function, optimizers::search_space space, bool batched,
                   std::shared_ptr<trouble> told);

  [[nodiscard]] std::string_view name() const override { return "python"; }
  [[nodiscard]] const optimizers::search_space& space() const override { return space_; }
  [[nodiscard]] double evaluate(std::span<const double> point) const override;
  void evaluate_all(std::span<const double> points, std::span<double> values) const override;

 private:
  shared_object function_;
  optimizers::search_space space_;
  bool batched_;
  std::shared_ptr<trouble> told_;
};

}  // namespace starling::python
