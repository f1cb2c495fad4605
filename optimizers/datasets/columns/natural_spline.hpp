#pragma once

#include <vector>

namespace starling::optimizers {

/// One column of the basis of R's `splines::ns`, without an intercept.
class natural_spline {
 public:
  /// `column` counts from 1. Throws: std::invalid_argument.
  natural_spline(std::vector<double> inner_knots, const std::vector<double>& boundary,
                 double column);

  /// Linear beyond the boundary.
  double operator()(double x) const;

 private:
  /// A derivative of each cubic B-spline but the first, within the boundary.
  [[nodiscard]] std::vector<double> b_splines(double x, std::size_t derivative) const;

  std::vector<double> knots_;
  std::vector<double> weights_;
};

}  // namespace starling::optimizers
