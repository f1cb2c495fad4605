#pragma once

#include <functional>
#include <optional>
#include <string>

#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

/// Of a log-likelihood, at the centre.
struct likelihood_derivatives {
  value gradient;
  value information;  ///< The negative Hessian.
  /// If it is given, a step that lowers it is halved.
  std::optional<value> log_likelihood{};
};

/// The identity matrix, and the diagonal of a square matrix.
value identity_matrix(graph& g, std::int64_t size);
value diagonal_of(const value& matrix);

struct model_estimate {
  value beta;
  value covariance;

  /// Records the outputs that `report_coefficients` reads besides those of `maximise_likelihood`.
  void output() const;
  /// The sandwich estimator, from each row's score. It reads the option `cluster`.
  void make_robust(const bundled_options& options, const value& scores, const site_total& pooled);
};

bool wants_robust_errors(const bundled_options& options);

/// The mean of each column that is so far from 0 that rounding would hide its variation; else 0.
value centring_shift(const value& means, const value& mean_squares);

/// `pooled`, with the terms' names for the site's messages.
site_total with_term_labels(const model_terms& terms, site_total pooled);

/// Records Newton's method and returns the estimate. It reads the options `max-iterations` and
/// `tolerance`, and records the outputs that `report_coefficients` reads.
///
/// `magnitudes` is about the diagonal of the information; it makes the method independent of the
/// columns' units. `linear`: one step is exact.
model_estimate maximise_likelihood(const bundled_options& options, const value& start,
                                   const value& magnitudes, bool linear,
                                   const std::function<likelihood_derivatives(const value&)>& at);

struct coefficient_scale {
  double dispersion = 1;
  std::optional<double> degrees{};  ///< Of Student's t, for a linear model.
  std::string ratio{};              ///< The name of exp(estimate), if it has one: "odds_ratio".
};

/// Adds the table `coefficients` and returns true, or names collinear columns, separation or no
/// convergence in the failure.
bool report_coefficients(const model_terms& terms, const coefficient_scale& scale,
                         const program_outputs& outputs, program_results& results);

option_description iterations_option();
option_description tolerance_option();

/// Adds the options that `glm` and `cox` share.
std::vector<option_description> with_regression_options(std::vector<option_description> own);

}  // namespace starling::programs
