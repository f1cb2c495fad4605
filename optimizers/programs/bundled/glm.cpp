#include <cmath>
#include <numbers>

#include "messages/text/listed.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/glm_rows.hpp"
#include "optimizers/programs/statistics/newton.hpp"

// Generalised linear models, by iteratively reweighted least squares.
//
// Paper: Nelder and Wedderburn, "Generalized Linear Models", JRSS A 135, 1972.

namespace starling::programs {
namespace {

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

/// With an intercept, the first Hessian has the columns' means and mean squares.
void record_glm_units(const glm_rows& rows, const model_terms& terms, const value& hessian) {
  const auto ones = hessian.owner().data(complete_rows_slot).ones();
  const auto count = maximum(total(ones), 1);
  const auto sums = terms.formula.intercept ? pick(hessian, 0, 0) : total(rows.x, {0});
  const auto squares = terms.formula.intercept ? diagonal_of(hessian) : total(rows.x * rows.x, {0});
  const auto weight = terms.formula.intercept ? pick(sums, 0, 0) : count;
  const auto y = unsqueeze(terms.family == model_family::gaussian ? rows.y : ones, 1);
  record_unit_check(concat({sums / weight, total(y, {0}) / count}, 0),
                    concat({squares / weight, total(y * y, {0}) / count}, 0), count);
}

/// Fits the coefficients and the logarithm of theta, which are nearly uncorrelated, side by side.
model_estimate fit_negative_binomial(glm_rows& rows, const bundled_options& options,
                                     const value& start, const value& magnitudes,
                                     const site_total& pooled) {
  auto& g = start.owner();
  const auto p = start.shape()[0];
  const auto at_sites = [&](const value& both) {
    const auto sent = g.broadcast(both);
    rows.theta = exp(minimum(pick(sent, 0, p), 12));
    return slice(sent, 0, 0, p);
  };
  const auto fit = maximise_likelihood(
      options, concat({start, g.zeros({1})}, 0), concat({magnitudes, g.full({1}, 1)}, 0), false,
      [&](const value& trial) {
        const auto beta = at_sites(trial);
        const auto eta = rows.predictor(beta);
        const auto own = rows.derivatives(beta), by_theta = rows.theta_derivatives(eta);
        const auto slope = unsqueeze(pooled("theta_gradient", by_theta.gradient), 0);
        const auto curvature = maximum(pooled("theta_hessian", by_theta.information), abs(slope));
        return likelihood_derivatives{
            concat({pooled("gradient", own.gradient), slope}, 0),
            concat({concat({pooled("hessian", own.information), g.zeros({p, 1})}, 1),
                    unsqueeze(concat({g.zeros({p}), curvature}, 0), 0)},
                   0),
            pooled("log_likelihood", rows.log_likelihood(eta))};
      });
  g.output("theta", exp(pick(fit.beta, 0, p)));
  const auto mu = rows.mean(rows.predictor(at_sites(fit.beta)));
  return {slice(fit.beta, 0, 0, p),
          solve(pooled("information", rows.information(mu)), identity_matrix(g, p))};
}

/// Starts from the overall risk, since other starts can give a row a risk above 1. As in R, the
/// standard errors are those of the expected information.
model_estimate fit_log_binomial(const glm_rows& rows, const bundled_options& options,
                                const value& magnitudes, const site_total& pooled) {
  auto& g = magnitudes.owner();
  const auto identity = identity_matrix(g, magnitudes.shape()[0]);
  const auto risk = pooled("events", total(rows.y)) /
                    maximum(pooled("trials", total(g.data(complete_rows_slot).ones())), 1);
  const auto start = pick(identity, 0, 0) * log(maximum(risk, 1e-9));
  const auto fit = maximise_likelihood(options, start, magnitudes, false, [&](const value& trial) {
    const auto beta = g.broadcast(trial);
    const auto own = rows.derivatives(beta);
    return likelihood_derivatives{pooled("gradient", own.gradient),
                                  pooled("hessian", own.information),
                                  pooled("deviance", rows.deviance(rows.predictor(beta))) / -2};
  });
  const auto mu = rows.mean(rows.predictor(g.broadcast(fit.beta)));
  return {fit.beta, solve(pooled("information", rows.information(mu)), identity)};
}

void record_glm_fit(const glm_rows& rows, const model_terms& terms, const value& eta,
                    const site_total& pooled) {
  auto& g = eta.owner();
  const auto output = [&](const char* name, const value& own) {
    g.output(name, pooled(name, own));
  };
  output("deviance", rows.deviance(eta));
  if (rows.trials) output("rows_with_trials", total(cast(*rows.trials > 0)));
  if (terms.family == model_family::gaussian) {
    auto y = rows.frame.plus_offsets(-rows.y);
    if (terms.formula.intercept) {
      const auto weight = pooled("weight", total(rows.weighted(g.data(complete_rows_slot).ones())));
      y = y - g.broadcast(pooled("response_sum", total(rows.weighted(y))) / weight);
    }
    output("null_deviance", total(rows.weighted(y * y)));
    if (rows.weights) output("log_weights", total(log(*rows.weights)));
  } else if (terms.family != model_family::binomial || rows.trials) {
    const auto mu = rows.mean(eta);
    output("log_likelihood", rows.log_likelihood(eta));
    output("pearson", total(rows.weighted(pow(rows.y - mu, 2) / rows.variance(mu))));
  }
}

void record_glm(graph& g, const bundled_options& options) {
  const model_terms terms(options, option_family(options), true);
  const double dropped = glm_sites_to_drop(options);
  model_frame frame(g, terms);
  glm_rows rows(frame, terms);
  const auto unlabelled =
      dropped > 0 ? sum_without_outliers(g, rows, dropped) : sum_of_all_sites(g);
  const auto pooled = with_term_labels(terms, unlabelled);
  const auto of_all = [&](const std::string& prefix, const likelihood_derivatives& own) {
    return likelihood_derivatives{pooled(prefix + "gradient", own.gradient),
                                  pooled(prefix + "hessian", own.information)};
  };
  frame.count(unlabelled);
  // This Hessian is of the columns as they are, so that the cell rule sees their zeros.
  const auto own = rows.first_problem();
  const auto first = of_all("first_", own);
  if (dropped == 0) record_glm_units(rows, terms, own.information);
  const auto sums = pick(first.information, 0, 0), squares = diagonal_of(first.information);
  const auto shift = terms.formula.intercept
                         ? centring_shift(sums / pick(sums, 0, 0), squares / pick(sums, 0, 0))
                         : sums * 0;
  const auto sent = g.broadcast(shift);
  const auto centred = [&] { return values{rows.x - sent}; };
  rows.x = (g.is_at_each_site() ? centred() : g.branch(max(abs(sent)) > 0, centred, [&] {
    return values{rows.x};
  }))[0];
  const auto identity = identity_matrix(g, std::ssize(terms.columns));
  const auto into_intercept = slice(identity, 1, 0, 1) * shift;
  const auto start = matmul(identity + into_intercept, glm_solution(first));
  const auto magnitudes = squares - shift * sums;
  auto fit =
      terms.has_log_link ? fit_log_binomial(rows, options, magnitudes, pooled)
      : terms.family == model_family::negative_binomial
          ? fit_negative_binomial(rows, options, start, magnitudes, pooled)
          : maximise_likelihood(options, start, magnitudes, terms.family == model_family::gaussian,
                                [&](const value& trial) {
                                  return of_all("", rows.derivatives(g.broadcast(trial)));
                                });
  const auto eta = rows.predictor(g.broadcast(fit.beta));
  record_glm_fit(rows, terms, eta, pooled);
  if (wants_robust_errors(options))
    fit.make_robust(options, rows.x * rows.score(rows.mean(eta)), pooled);
  const auto back = identity - into_intercept;
  model_estimate{matmul(back, fit.beta), matmul(matmul(back, fit.covariance), transpose(back))}
      .output();
}

void report_glm_fit(const model_terms& terms, const program_outputs& outputs,
                    program_results& results) {
  const double rows = results.number("rows"), deviance = results.number("deviance"),
               degrees = results.number("residual_degrees");
  const auto optional = [&](const char* name, double fallback) {
    return outputs.has(name) ? outputs.number(name) : fallback;
  };
  const bool linear = terms.family == model_family::gaussian;
  double likelihood = optional(
      "log_likelihood", terms.family == model_family::binomial ? -deviance / 2 : std::nan(""));
  if (linear) {
    likelihood = (optional("log_weights", 0) -
                  rows * (std::log(2 * std::numbers::pi * deviance / rows) + 1)) /
                 2;
    results.facts.emplace_back("dispersion", deviance / degrees);
    results.facts.emplace_back("r_squared", 1 - deviance / optional("null_deviance", NAN));
  }
  const auto parameters = terms.columns.size() + (linear || outputs.has("theta") ? 1 : 0);
  results.facts.emplace_back("log_likelihood", likelihood);
  results.facts.emplace_back("aic", 2 * (static_cast<double>(parameters) - likelihood));
  if (outputs.has("theta")) results.facts.emplace_back("theta", outputs.number("theta"));
  if (!outputs.has("pearson")) return;
  const double dispersion = outputs.number("pearson") / degrees;
  results.facts.emplace_back("pearson_dispersion", dispersion);
  if (dispersion > std::max(1.5, 1 + 4 / std::sqrt(degrees)) &&
      !wants_robust_errors(results.options))
    results.warnings.push_back(
        "the dispersion is " + optimizers::rounded_text(dispersion, 2) +
        ", so the standard errors are too small; use --robust" +
        (terms.family == model_family::poisson ? " or --family negative_binomial" : ""));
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
  auto checked = terms.names();
  checked.push_back(terms.formula.response.name());
  report_unit_check(checked, outputs, results);
  if (outputs.has("theta") && outputs.number("theta") > 1e4) {
    results.failure = "the counts vary no more than Poisson counts; use --family poisson";
    return;
  }
  const double degrees =
      outputs.number(outputs.has("rows_with_trials") ? "rows_with_trials" : "rows") -
      static_cast<double>(terms.columns.size());
  if (degrees < 1) {
    results.failure = "the model needs more complete rows than coefficients";
    return;
  }
  coefficient_scale scale{.ratio =
                              terms.family == model_family::binomial ? "odds_ratio" : "rate_ratio"};
  if (terms.family == model_family::gaussian)
    scale = {wants_robust_errors(results.options) ? 1 : deviance / degrees, degrees};
  if (terms.has_log_link) scale.ratio = "risk_ratio";
  if (!report_coefficients(terms, scale, outputs, results)) {
    if (terms.has_log_link)
      results.failure +=
          ". With the log link a risk may have reached 1; --family poisson --robust has no such "
          "limit";
    return;
  }
  results.facts.emplace_back("deviance", deviance);
  results.facts.emplace_back("residual_degrees", degrees);
  report_glm_fit(terms, outputs, results);
  if (!sites.rows.empty()) results.tables.push_back(sites);
}

}  // namespace

bundled_program glm_program() {
  return analysis_program<glm_program>(
      {"glm", "Linear, logistic, Poisson or negative binomial regression",
       with_regression_options(
           {formula_option(),
            {"family", "NAME",
             "`gaussian` (linear), `binomial` (logistic), `binomial(link=log)`, `poisson` or "
             "`negative_binomial`",
             "gaussian"},
            levels_option(),
            iterations_option(),
            tolerance_option(),
            {"byzantine", "F",
             "Drop the F sites whose own fits are farthest from the median. The centre sees each "
             "site's fit and sums",
             "0"}}),
       nullptr, interpret_glm, record_glm});
}

}  // namespace starling::programs
