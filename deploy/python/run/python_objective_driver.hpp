#pragma once

#include "deploy/python/object_driver.hpp"
#include "deploy/python/run/run_errors_driver.hpp"
#include "optimizers/black_box.hpp"

namespace starling::python {

/// A Python function of an array over a box, or of a dict where the box is empty. A batched one
/// gets an array of n × d, or a list of dicts. It returns a float, or a flat array with the outputs
/// of each point in turn.
///
/// An `Exception` is a failed call; any other, such as KeyboardInterrupt, ends the run.
class python_objective final : public optimizers::black_box {
 public:
  /// Wants the interpreter's lock, as nothing else here does.
  python_objective(object function, optimizers::search_space space, bool batched,
                   std::shared_ptr<trouble> told);

  [[nodiscard]] std::string_view name() const override { return "python"; }
  [[nodiscard]] const optimizers::search_space& space() const override { return space_; }
  [[nodiscard]] double evaluate(std::span<const double> point) const override;
  void evaluate_all(std::span<const double> points, std::span<double> values) const override;

  [[nodiscard]] optimizers::outputs call(const optimizers::trial& at) const override;
  [[nodiscard]] bool takes_batches() const override { return batched_; }
  [[nodiscard]] std::vector<optimizers::outputs> call_all(
      std::span<const optimizers::trial> batch) const override;

 private:
  /// These two need the interpreter's lock.
  [[nodiscard]] object argument_of(std::span<const optimizers::trial> batch) const;
  [[nodiscard]] std::vector<double> numbers_for(const object& argument) const;

  shared_object function_;
  optimizers::search_space space_;
  bool batched_;
  std::shared_ptr<trouble> told_;
};

}  // namespace starling::python
