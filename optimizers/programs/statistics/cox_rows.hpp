#pragma once

#include "optimizers/programs/statistics/newton.hpp"

namespace starling::programs {

/// Rounds to nine digits, so that numbers which differ by a rounding error are tied.
value with_near_ties(const value& x);

/// One site's rows of a proportional hazards model. A risk set never spans sites, so no time
/// leaves.
///
/// Paper: Efron, "The Efficiency of Cox's Likelihood Function for Censored Data", JASA 72, 1977.
class cox_rows {
 public:
  cox_rows(model_frame& frame, const model_terms& terms, bool efron);

  /// The rows under one linear predictor.
  struct risks {
    value x;
    value eta;
    value risk;
    value at_risk;  ///< The sum of `risk` over each row's risk set.
    value means;    ///< Of `x` in that set.
  };
  [[nodiscard]] risks at(const value& x, const value& predictor) const;

  /// `by_time` multiplies the part of each event, for a coefficient that changes with time.
  [[nodiscard]] likelihood_derivatives derivatives(const risks& now,
                                                   const operand& by_time = 1) const;
  [[nodiscard]] value score_residuals(const risks& now) const;
  /// What each row adds to the baseline hazard.
  [[nodiscard]] value hazard_steps(const risks& now) const;

  value time;
  value event;
  std::optional<value> start;
  std::optional<value> stratum;

 private:
  [[nodiscard]] value sums(const value& x, risk_set over) const;
  [[nodiscard]] value sums(const value& x, risk_set over, const value& times,
                           const value& asked) const;
  /// Adds the steps of the events for which each row is at risk, times its risk.
  [[nodiscard]] value exposure(const risks& now, const value& steps) const;

  value weight_;
  value ties_;          ///< The number of events at the row's time, and at least 1.
  value event_weight_;  ///< Tied events share their mean weight.
  value gone_;  ///< The l-th of d tied events sees the risk set without the fraction l / d of them.
};

}  // namespace starling::programs
