#pragma once

// Tail probabilities for tests and intervals. They keep their relative precision far into the
// tail, and return NaN for NaN.

namespace starling::programs {

/// P(|T| > |t|) for Student's t. With infinite `degrees` it is the normal distribution.
double two_sided_p(double t, double degrees);

/// The t at which `two_sided_p` is `p`, for 0 < p < 1.
double two_sided_critical_value(double p, double degrees);

/// P(X > x) for the chi-squared distribution. Cost: O(degrees).
double chi_squared_p(double x, int degrees);

}  // namespace starling::programs
