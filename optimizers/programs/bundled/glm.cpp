#include <cmath>

#include "messages/text/listed.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/newton.hpp"

// Generalised linear models with the canonical link, by iteratively reweighted least squares.
//
// Paper: Nelder and Wedderburn, "Generalized Linear Models", JRSS A 135, 1972.

namespace starling::programs {
namespace {

/// One site's rows. As in R, the linear predictor is bounded, so that no weight becomes 0.
struct glm_rows {
  model_family family;
  model_frame& frame;
  value x;
  value y;

  [[nodiscard]] value predictor(const value& beta) const {
    return frame.plus_offsets(matmul(x, beta));
  }
  [[nodiscard]] value mean(const value& eta) const {
    if (family == model_family::gaussian) return eta;
    const auto bounded = maximum(eta, -30);
    return family == model_family::binomial ? sigmoid(minimum(bounded, 30))
                                            : exp(minimum(bounded, 60));
  }
  [[nodiscard]] value weighted(const value& rows, const value& mu) const {
    if (family == model_family::gaussian) return rows;
    return rows * (family == model_family::binomial ? mu * (1 - mu) : mu);
  }
  [[nodiscard]] likelihood_derivatives derivatives(const value& beta) const {
    const auto mu = mean(predictor(beta));
    return {cross(x, y - mu), cross(x, weighted(x, mu))};
  }
  /// The least-squares problem whose solution is the first estimate. It starts from the responses.
  [[nodiscard]] likelihood_derivatives first_problem() const {
    const bool binomial = family == model_family::binomial;
    const auto mu = family == model_family::gaussian ? y : binomial ? (y + 0.5) / 2 : y + 0.1;
    const auto eta = family == model_family::gaussian ? y : log(binomial ? mu / (1 - mu) : mu);
    return {cross(x, y - mu - weighted(frame.plus_offsets(-eta), mu)), cross(x, weighted(x, mu))};
  }
  [[nodiscard]] value deviance(const value& beta) const {
    const auto eta = predictor(beta);
    if (family == model_family::gaussian) return total((y - eta) * (y - eta));
    if (family == model_family::poisson) {
      return 2 * total(y * (log(maximum(y, 1e-300)) - eta) - y + mean(eta));
    }
    const auto miss = (1 - 2 * y) * eta;
    return 2 * total(relu(miss) + log(1 + exp(-minimum(abs(miss), 30))));
  }
};

/// Solves in the columns' own units. A small ridge gives a collinear problem a solution too.
value glm_solution(const likelihood_derivatives& problem) {
  const auto magnitudes = diagonal_of(problem.information);
  const auto unit = 1 / sqrt(where(magnitudes > 0, magnitudes, 1));
  const auto ridge = 1e-13 * identity_matrix(unit.owner(), unit.shape().front());
  const auto scaled = problem.information * (unsqueeze(unit, 1) * unit) + ridge;
  const auto solution = solve(scaled, problem.gradient * unit) * unit;
  return where(abs(solution) < 1e100, solution, 0);
}

/// The median of each column of [sites, p].
value median_over_sites(const value& x) {
  const auto balance = [&](const value& beyond) { return total(cast(beyond) - 0.5, {1}) <= 0; };
  const auto own = unsqueeze(x, 1);
  const auto others = unsqueeze(x, 0);
  const auto middle = balance(others < own) & balance(others > own);
  return (max(where(middle, x, -1e300), {0}) + min(where(middle, x, 1e300), {0})) / 2;
}

/// Gathers each site's own fit, and returns sums without the `dropped` farthest from the median.
/// The centre leaves them out, so that it does not depend on what they send later.
site_total sum_without_outliers(graph& g, const glm_rows& rows, double dropped) {
  constexpr std::int64_t own_iterations = 12;
  const auto own = g.repeat(own_iterations, glm_solution(rows.first_problem()),
                            [&](const value& b) { return b + glm_solution(rows.derivatives(b)); });
  const auto sent = g.collect("own_fit", own);
  const auto fits = where(abs(sent) < 1e100, sent, 1e100);  // NaN would defeat every comparison
  const auto deviation = abs(fits - median_over_sites(fits));
  const auto scaled = deviation / maximum(median_over_sites(deviation), 1e-50);
  const auto distance = sqrt(total(scaled * scaled, {1}));
  const auto order = cumsum(cast(distance >= 0), 0);
  const auto farther = (distance > unsqueeze(distance, 1)) |
                       (equal(distance, unsqueeze(distance, 1)) & (order > unsqueeze(order, 1)));
  const auto kept = total(cast(farther), {1}) >= dropped;
  g.output("site_distance", distance);
  g.output("site_kept", cast(kept));
  return [&g, kept](const std::string& name, const value& at_sites) {
    auto mask = kept;
    for (auto axes = at_sites.shape().size(); axes > 0; --axes) mask = unsqueeze(mask, 1);
    return total(where(mask, g.collect(name, at_sites), 0), {0});
  };
}

double glm_sites_to_drop(const bundled_options& options) {
  return static_cast<double>(option_integer(options, "byzantine", 0, 1000));
}

program_file build_glm(const bundled_options& options) {
  const model_terms terms(options, option_family(options), true);
  const double dropped = glm_sites_to_drop(options);
  return compile_for_tables(module("glm", [&](graph& g) {
    model_frame frame(g, terms);
    const glm_rows rows{terms.family, frame, frame.design(), frame.response()};
    const auto pooled = dropped > 0 ? sum_without_outliers(g, rows, dropped) : sum_of_all_sites(g);
    const auto of_all = [&](const std::string& prefix, const likelihood_derivatives& own) {
      return likelihood_derivatives{pooled(prefix + "gradient", own.gradient),
                                    pooled(prefix + "hessian", own.information)};
    };
    frame.count(pooled);
    const auto first = of_all("first_", rows.first_problem());
    const auto start = glm_solution(first);
    const auto beta = maximise_likelihood(
        options, start, diagonal_of(first.information), terms.family == model_family::gaussian,
        [&](const value& trial) { return of_all("", rows.derivatives(g.broadcast(trial))); });
    g.output("deviance", pooled("deviance", rows.deviance(g.broadcast(beta))));
  }));
}

/// Adds a warning, or the failure, and returns the table of sites.
result_table report_dropped_sites(const program_outputs& outputs, program_results& results) {
  const auto distance = outputs.numbers("site_distance", outputs.sites.size());
  const auto kept = outputs.numbers("site_kept", distance.size());
  result_table table{"sites", {"site", "distance", "used"}};
  std::vector<std::string> names;
  for (std::size_t i = 0; i < kept.size(); ++i) {
    table.rows.push_back({outputs.sites[i], distance[i], kept[i] > 0 ? "yes" : "no"});
    if (kept[i] == 0) names.push_back(outputs.sites[i]);
  }
  const double needed = 2 * glm_sites_to_drop(results.options) + 1;
  if (static_cast<double>(kept.size()) < needed) {
    results.failure = "--byzantine " + option_text(results.options, "byzantine") +
                      " needs at least " + number_text(needed) + " sites";
  } else {
    results.warnings.push_back("dropped " + messages::listed(names) + ": farthest from the " +
                               "median fit. An honest site with different rows looks the same");
  }
  return table;
}

void interpret_glm(const program_outputs& outputs, program_results& results) {
  const model_terms terms(results.options, option_family(results.options), true);
  result_table sites;
  if (glm_sites_to_drop(results.options) > 0) sites = report_dropped_sites(outputs, results);
  if (!results.failure.empty() || !report_model_rows(terms, outputs, results)) return;
  const double deviance = outputs.number("deviance");
  const double degrees = results.number("rows") - static_cast<double>(terms.columns.size());
  if (degrees < 1) {
    results.failure = "the model needs more complete rows than coefficients";
    return;
  }
  coefficient_scale scale{.ratio =
                              terms.family == model_family::binomial ? "odds_ratio" : "rate_ratio"};
  if (terms.family == model_family::gaussian) scale = {deviance / degrees, degrees};
  if (!report_coefficients(terms, scale, outputs, results)) return;
  results.facts.emplace_back("deviance", deviance);
  results.facts.emplace_back("residual_degrees", degrees);
  if (scale.degrees) results.facts.emplace_back("dispersion", scale.dispersion);
  if (!sites.rows.empty()) results.tables.push_back(sites);
}

}  // namespace

bundled_program glm_program() {
  return {
      "glm",
      "Linear, logistic or Poisson regression",
      {formula_option(),
       {"family", "NAME", "`gaussian` (linear), `binomial` (logistic) or `poisson`", "gaussian"},
       levels_option(),
       iterations_option(),
       tolerance_option(),
       {"byzantine", "F",
        "Drop the F sites whose own fits are farthest from the median. The centre sees each "
        "site's fit and sums",
        "0"}},
      build_glm,
      interpret_glm};
}

}  // namespace starling::programs
