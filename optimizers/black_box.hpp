#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "optimizers/objective.hpp"
#include "optimizers/variables.hpp"

namespace starling::optimizers {

/// One point that is to be evaluated. It is valid during the call.
struct trial {
  std::span<const starling::objective::variable> variables;
  std::span<const double> point;
  std::uint64_t number = 0;  ///< From 1, as `point_number` in evaluations.csv.
  std::uint32_t worker = 0;  ///< No two calls that are awaited at the same time have the same.
  std::stop_token stop{};    ///< Requested at the time limit, and when the search ends.

  /// Throws: std::invalid_argument if there is no such variable, or its value is a text.
  [[nodiscard]] double operator[](std::string_view name) const;
  /// Throws: std::invalid_argument if there is no such variable.
  [[nodiscard]] std::string text(std::string_view name) const;
};

/// What an objective gives for a point. The point is feasible if no constraint is above 0.
struct outputs {
  outputs(double objective_value = 0,  // NOLINT(*-explicit-*)
          std::vector<double> constraint_values = {})
      : value(objective_value), constraints(std::move(constraint_values)) {}

  double value;
  std::vector<double> constraints;
};

/// An objective that may be slow, noisy, or fail by throwing, for a shared search. Several threads
/// call it at once. A call that ignores `trial::stop` after its time limit is left running, so it
/// must keep alive all that it uses.
class black_box : public objective {
 public:
  [[nodiscard]] virtual outputs call(const trial& at) const = 0;
  /// Whether many points in one `call_all` cost less than a call for each.
  [[nodiscard]] virtual bool takes_batches() const { return false; }
  [[nodiscard]] virtual std::vector<outputs> call_all(std::span<const trial> batch) const;

  /// Empty: the variables are those of the swarm's options.
  [[nodiscard]] const search_space& space() const override;
  [[nodiscard]] double evaluate(std::span<const double> point) const override {
    return call({{}, point}).value;
  }
};

using black_box_function = std::function<outputs(const trial&)>;
std::shared_ptr<const black_box> black_box_of(black_box_function function);

}  // namespace starling::optimizers
