#include "optimizers/programs/statistics/newton.hpp"

#include <cmath>
#include <limits>

#include "messages/text/listed.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/distributions.hpp"

namespace starling::programs {
namespace {

/// Eigenvalues of the information, scaled to a diagonal of about 1, whose rounding error is 1e-15.
constexpr double collinear_eigenvalue = 1e-12;
constexpr double imprecise_eigenvalue = 1e-8;
/// Under separation a variance grows by a factor of e in each iteration, without end.
constexpr double separated_variance_growth = 1e7;

double newton_tolerance(const bundled_options& options) {
  return option_real(options, "tolerance", 1e-12, 1);
}

/// The columns that take part in a direction whose eigenvalue is below `limit`.
std::vector<std::string> dependent_columns(const model_terms& terms, const program_outputs& outputs,
                                           double limit) {
  const auto p = terms.columns.size();
  const auto spectrum = outputs.numbers("first_eigenvalues", p);
  const auto directions = outputs.numbers("first_eigenvectors", p * p);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < p; ++i) {
    double weight = 0;
    for (std::size_t k = 0; k < p && spectrum[k] < limit; ++k) {
      weight += std::abs(directions[i * p + k]);
    }
    if (weight > 1e-5) names.push_back(terms.columns[i].name);
  }
  return names;
}

std::string why_no_estimate(const model_terms& terms, bool linear, const program_outputs& outputs,
                            const bundled_options& options) {
  const auto collinear = dependent_columns(terms, outputs, collinear_eigenvalue);
  if (collinear.size() == 1) {
    return "collinear column: " + collinear.front() +
           (terms.family == model_family::survival ? " does not vary within any site's risk sets"
                                                   : " is 0 in every row") +
           "; remove it from the formula or from --levels";
  }
  if (!collinear.empty()) {
    return "collinear columns: " + messages::listed(collinear) +
           " are linearly dependent; remove one of them, or a category that no row has";
  }
  const auto growth = outputs.numbers("variance_growth", terms.columns.size());
  std::vector<std::string> separated;
  for (std::size_t i = 0; i < growth.size(); ++i) {
    if (growth[i] > separated_variance_growth) separated.push_back(terms.columns[i].name);
  }
  if (!separated.empty()) {
    return "separation: some outcomes are predicted perfectly, so there is no finite estimate of " +
           messages::listed(separated) + "; merge rare categories or remove a column";
  }
  const double step = outputs.number("last_step");
  if (linear ? std::isfinite(step) : step <= newton_tolerance(options)) return "";
  return "no convergence in " + number_text(outputs.number("iterations")) +
         " iterations; raise --max-iterations or --tolerance";
}

}  // namespace

value identity_matrix(graph& g, std::int64_t size) {
  const auto positions = range(g, size);
  return cast(equal(unsqueeze(positions, 1), positions));
}

value diagonal_of(const value& matrix) {
  return total(matrix * identity_matrix(matrix.owner(), matrix.shape().front()), {1});
}

model_estimate maximise_likelihood(const bundled_options& options, const value& start,
                                   const value& magnitudes, bool linear,
                                   const std::function<likelihood_derivatives(const value&)>& at) {
  auto& g = start.owner();
  const auto iterations =
      static_cast<std::int64_t>(option_integer(options, "max-iterations", 1, 1000));
  const double tolerance = newton_tolerance(options);
  const auto unit = 1 / sqrt(where(magnitudes > 0, magnitudes, 1));
  const auto units = unsqueeze(unit, 1) * unit;
  const auto inverse = [&](const std::pair<value, value>& eigen) {
    const auto& vectors = eigen.second;
    return matmul(vectors / maximum(eigen.first, 1e-16), transpose(vectors)) * units;
  };
  enum : std::uint8_t { trial, accepted, best, first_best, first, covariance, distance, count };
  const auto zero = g.scalar(0);
  const auto square = units * 0;
  const auto last = g.repeat(
      linear ? 1 : iterations, {start, start, zero, zero, square, square, zero, zero},
      [&](const values& now, const value& index) {
        const auto begins = equal(index, 0);
        const auto found = at(now[trial]);
        const auto scaled = found.information * units;
        const auto eigen = eigh(scaled);
        const auto variances = inverse(eigen);
        const auto step = matmul(variances, found.gradient);
        // The Newton decrement: the length of the step in standard errors.
        const auto length = sqrt(abs(total(step * found.gradient)));
        const auto level = found.log_likelihood.value_or(zero);
        const auto worse = (!begins) & (level < now[best] - 1e-9 * (1 + abs(now[best])));
        const auto smallest = min(eigen.first);
        const auto singular = (begins & (smallest < collinear_eigenvalue)) | (smallest < 1e-15);
        const auto ahead = where(singular, now[trial], now[trial] + step);
        return until(
            (!worse) & (singular | !(length > tolerance)),
            values{where(worse, (now[trial] + now[accepted]) / 2, ahead),
                   where(worse, now[accepted], now[trial]), where(worse, now[best], level),
                   where(begins, level, now[first_best]), where(begins, scaled, now[first]),
                   where(worse, now[covariance], variances), length, now[count] + 1});
      });
  const auto eigen = eigh(last[first]);

  g.output("variance_growth", diagonal_of(last[covariance]) / diagonal_of(inverse(eigen)));
  g.output("first_eigenvalues", eigen.first);
  g.output("first_eigenvectors", eigen.second);
  g.output("log_likelihoods",
           concat({unsqueeze(last[first_best], 0), unsqueeze(last[best], 0)}, 0));
  g.output("last_step", last[distance]);
  g.output("iterations", last[count]);
  return {last[trial], last[covariance]};
}

bool report_coefficients(const model_terms& terms, const coefficient_scale& scale,
                         const program_outputs& outputs, program_results& results) {
  results.facts.emplace_back("iterations", outputs.number("iterations"));
  auto fitted = terms;
  if (terms.family == model_family::negative_binomial) fitted.columns.push_back({"theta", {}});
  results.failure = why_no_estimate(fitted, scale.degrees.has_value(), outputs, results.options);
  if (!results.failure.empty()) return false;
  if (const auto near = dependent_columns(fitted, outputs, imprecise_eigenvalue); !near.empty()) {
    results.warnings.push_back("nearly collinear: " + messages::listed(near) +
                               "; their standard errors have fewer than eight correct digits");
  }
  const auto beta = outputs.numbers("beta", terms.columns.size());
  const auto variances = outputs.numbers("variances", beta.size());
  const double degrees = scale.degrees.value_or(std::numeric_limits<double>::infinity());
  const double critical = two_sided_critical_value(0.05, degrees);
  result_table table{
      "coefficients",
      {"name", "estimate", "standard_error", "statistic", "p_value", "lower", "upper"}};
  if (!scale.ratio.empty()) {
    table.columns.insert(table.columns.end(), {scale.ratio, "ratio_lower", "ratio_upper"});
  }
  for (std::size_t i = 0; i < beta.size(); ++i) {
    const double error = std::sqrt(scale.dispersion * variances[i]);
    const double lower = beta[i] - critical * error;
    const double upper = beta[i] + critical * error;
    table.rows.push_back({terms.columns[i].name, beta[i], error, beta[i] / error,
                          two_sided_p(beta[i] / error, degrees), lower, upper, std::exp(beta[i]),
                          std::exp(lower), std::exp(upper)});
    table.rows.back().resize(table.columns.size());
  }
  results.tables.push_back(std::move(table));
  if (!outputs.has("covariance")) return true;
  const auto covariance = outputs.numbers("covariance", beta.size() * beta.size());
  result_table matrix{"covariance", {"(term)"}, {}, false};
  for (std::size_t i = 0; i < beta.size(); ++i) {
    matrix.columns.push_back(terms.columns[i].name);
    matrix.rows.push_back({terms.columns[i].name});
    for (std::size_t j = 0; j < beta.size(); ++j)
      matrix.rows[i].emplace_back(scale.dispersion * covariance[i * beta.size() + j]);
  }
  results.tables.push_back(std::move(matrix));
  return true;
}

option_description iterations_option() {
  return {"max-iterations", "N", "The most iterations, each of which is a round", "25"};
}

option_description tolerance_option() {
  return {"tolerance", "X", "Stop when a step is shorter than this many standard errors", "1e-9"};
}

std::vector<option_description> with_regression_options(std::vector<option_description> own) {
  own.insert(own.end(),
             {dot_columns_option(),
              {"weights", "COLUMN", "A positive weight for each row"},
              {"robust", "", "Sandwich standard errors (HC0)", "", option_description::use::flag},
              {"cluster", "COLUMN",
               "Sandwich standard errors for rows that share this column's value at a site"}});
  return own;
}

bool wants_robust_errors(const bundled_options& options) {
  return option_flag(options, "robust") || options.contains("cluster");
}

void model_estimate::output() const {
  auto& g = beta.owner();
  g.output("beta", beta);
  g.output("variances", diagonal_of(covariance));
  if (!g.is_at_each_site()) g.output("covariance", covariance);
}

void model_estimate::make_robust(const bundled_options& options, const value& scores,
                                 const site_total& pooled) {
  auto clusters = scores;
  if (options.contains("cluster")) {
    const auto cluster = beta.owner()
                             .data(complete_rows_slot)
                             .column(hashed_column(option_text(options, "cluster")));
    clusters = risk_sums(scores, cluster, risk_set::tied);
  }
  covariance =
      matmul(matmul(covariance, pooled("score_products", cross(scores, clusters))), covariance);
}

value centring_shift(const value& means, const value& mean_squares) {
  const auto variances = mean_squares - means * means;
  return where((variances < 1e-4 * mean_squares) & (variances > 1e-12 * mean_squares), means, 0);
}

site_total with_term_labels(const model_terms& terms, site_total pooled) {
  return
      [names = terms.names(), add = std::move(pooled)](const std::string& name, const value& own) {
        if (!own.shape().empty()) own.owner().label(name, names);
        return add(name, own);
      };
}

}  // namespace starling::programs
