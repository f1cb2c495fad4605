#include "optimizers/programs/statistics/glm_rows.hpp"

#include <cmath>
#include <numbers>

#include "optimizers/programs/recorder/operators.hpp"

namespace starling::programs {

namespace {

/// The logarithm of the gamma function, or its first or second derivative, for x > 0. Stirling's
/// series at x + 8 is exact to 1e-11.
value log_gamma(const value& x, int derivative = 0) {
  const auto z = x + 8;
  const auto series = [&](const std::vector<double>& factors) {
    const auto square = z * z;
    auto sum = z * 0;
    for (const double factor : factors) sum = (sum + factor) / square;
    return sum;
  };
  const auto axis = std::ssize(x.shape());
  const auto steps = unsqueeze(x, axis) + cast(range(x.owner(), 8));
  if (derivative == 0)
    return (z - 0.5) * log(z) - z + std::log(2 * std::numbers::pi) / 2 +
           z * series({-1. / 1680, 1. / 1260, -1. / 360, 1. / 12}) - total(log(steps), {axis});
  if (derivative == 1)
    return log(z) - 0.5 / z - series({-1. / 240, 1. / 252, -1. / 120, 1. / 12}) -
           total(1 / steps, {axis});
  return (1 + 0.5 / z + series({-1. / 30, 1. / 42, -1. / 30, 1. / 6})) / z +
         total(1 / (steps * steps), {axis});
}

value times_its_log(const value& x) {
  return x * log(maximum(x, 1e-300));
}

value softplus_of(const value& x) {
  return relu(x) + log(1 + exp(-minimum(abs(x), 30)));
}

}  // namespace

glm_rows::glm_rows(model_frame& rows, const model_terms& terms)
    : family(terms.family),
      has_log_link(terms.has_log_link),
      frame(rows),
      x(rows.design()),
      y(rows.response()) {
  if (!terms.weights.empty()) weights = frame.variable({terms.weights});
  if (terms.formula.failures.empty()) return;
  trials = y + frame.variable({terms.formula.failures});
  y = y / maximum(*trials, 1e-300);
  weights = weighted(*trials);
}

value glm_rows::predictor(const value& beta) const {
  return frame.plus_offsets(matmul(x, beta));
}

value glm_rows::mean(const value& eta) const {
  if (family == model_family::gaussian) return eta;
  const auto bounded = maximum(eta, -30);
  if (has_log_link) return exp(minimum(bounded, -1e-9));
  return family == model_family::binomial ? sigmoid(minimum(bounded, 30))
                                          : exp(minimum(bounded, 60));
}

value glm_rows::variance(const value& mu) const {
  if (family == model_family::gaussian) return mu * 0 + 1;
  return family == model_family::binomial ? mu * (1 - mu) : theta ? mu + mu * mu / *theta : mu;
}

value glm_rows::weighted(const value& rows) const {
  return weights ? rows * *weights : rows;
}

value glm_rows::score(const value& mu) const {
  if (has_log_link) return weighted((y - mu) / (1 - mu));
  return weighted(theta ? (y - mu) * mu / variance(mu) : y - mu);
}

value glm_rows::information(const value& mu) const {
  if (has_log_link) return cross(x, x * weighted(mu / (1 - mu)));
  return cross(x, x * weighted(theta ? mu * mu / variance(mu) : variance(mu)));
}

likelihood_derivatives glm_rows::derivatives(const value& beta) const {
  const auto mu = mean(predictor(beta));
  if (has_log_link)
    return {cross(x, score(mu)), cross(x, x * weighted(mu * (1 - y) / pow(1 - mu, 2)))};
  return {cross(x, score(mu)),
          theta ? cross(x, x * weighted(*theta * mu * (y + *theta) / pow(mu + *theta, 2)))
                : information(mu)};
}

likelihood_derivatives glm_rows::theta_derivatives(const value& eta) const {
  const auto& t = theta.value();
  const auto sum = mean(eta) + t;
  const auto ratio = (y + t) / sum;
  return {
      t * total(weighted(log_gamma(y + t, 1) - log_gamma(t, 1) + log(t / sum) + 1 - ratio)),
      t * t * total(weighted(log_gamma(t, 2) - log_gamma(y + t, 2) - 1 / t + (2 - ratio) / sum))};
}

likelihood_derivatives glm_rows::first_problem() const {
  const bool binomial = family == model_family::binomial;
  const auto mu = family == model_family::gaussian ? y
                  : trials                         ? (y * *trials + 0.5) / (*trials + 1)
                  : binomial                       ? (y + 0.5) / 2
                                                   : y + 0.1;
  const auto eta = family == model_family::gaussian ? y : log(binomial ? mu / (1 - mu) : mu);
  return {cross(x, weighted(y - mu - frame.plus_offsets(-eta) * variance(mu))), information(mu)};
}

value glm_rows::deviance(const value& eta) const {
  if (family == model_family::gaussian) return total(weighted((y - eta) * (y - eta)));
  if (has_log_link) {  // a risk above 1 has no likelihood
    const auto mu = mean(eta);
    return total(weighted(where(eta < 0, -2 * log(where(y > 0, mu, 1 - mu)), 1e12)));
  }
  if (family == model_family::binomial && !trials)
    return 2 * total(weighted(softplus_of((1 - 2 * y) * eta)));
  const auto rest = trials  ? times_its_log(1 - y) + softplus_of(eta)
                    : theta ? (y + *theta) * log((mean(eta) + *theta) / (y + *theta))
                            : mean(eta) - y;
  return 2 * total(weighted(times_its_log(y) - y * eta + rest));
}

value glm_rows::log_likelihood(const value& eta) const {
  if (trials) {
    const auto& n = *trials;
    const auto orders = log_gamma(n + 1) - log_gamma(y * n + 1) - log_gamma(n - y * n + 1);
    return total(weighted(orders / maximum(n, 1e-100) + y * eta - softplus_of(eta)));
  }
  const auto rest = theta ? log_gamma(y + *theta) - log_gamma(*theta) + times_its_log(*theta) -
                                (y + *theta) * log(mean(eta) + *theta)
                          : -mean(eta);
  return total(weighted(y * eta - log_gamma(y + 1) + rest));
}

}  // namespace starling::programs
