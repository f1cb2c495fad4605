#pragma once

#include "optimizers/programs/statistics/newton.hpp"

namespace starling::programs {

/// One site's rows of a generalised linear model. As in R, the linear predictor is bounded, so that
/// no weight becomes 0.
struct glm_rows {
  glm_rows(model_frame& rows, const model_terms& terms);

  [[nodiscard]] value predictor(const value& beta) const;
  [[nodiscard]] value mean(const value& eta) const;
  [[nodiscard]] value variance(const value& mu) const;
  /// Multiplies by the rows' weights, if they have some.
  [[nodiscard]] value weighted(const value& rows) const;
  /// The derivative of each row's log-likelihood by its linear predictor.
  [[nodiscard]] value score(const value& mu) const;
  /// The expected information, which for a canonical link is also the observed one.
  [[nodiscard]] value information(const value& mu) const;
  [[nodiscard]] likelihood_derivatives derivatives(const value& beta) const;
  /// The same by the logarithm of `theta`.
  [[nodiscard]] likelihood_derivatives theta_derivatives(const value& eta) const;
  /// The least-squares problem whose solution is the first estimate. It starts from the responses.
  [[nodiscard]] likelihood_derivatives first_problem() const;
  [[nodiscard]] value deviance(const value& eta) const;
  /// Not for the Gaussian family, or for outcomes of 0 and 1, where the deviance gives it.
  [[nodiscard]] value log_likelihood(const value& eta) const;

  model_family family;
  bool has_log_link;
  model_frame& frame;
  value x;
  value y;                       ///< With `trials`, the fraction of successes.
  std::optional<value> weights;  ///< Times the trials.
  std::optional<value> trials;
  std::optional<value> theta;  ///< Of the negative binomial. Without it, that is Poisson.
};

}  // namespace starling::programs
