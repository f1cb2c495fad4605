#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/cox_rows.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/merged_bins.hpp"
#include "optimizers/programs/statistics/newton.hpp"

// Proportional hazards with one stratum per site.

namespace starling::programs {
namespace {

/// The names and columns of what is tested: each term with all its categories, then the whole
/// model.
std::vector<std::pair<std::string, sizes>> tested_terms(const model_terms& terms) {
  std::vector<std::pair<std::string, sizes>> groups;
  sizes all;
  for (const auto& column : terms.columns) {
    std::string name;
    for (const auto& variable : column.variables) {
      const auto own = variable.name();
      name.append(name.empty() ? "" : ":") +=
          own.starts_with("ns(") ? own.substr(0, own.rfind(')') + 1) : own;
    }
    if (groups.empty() || groups.back().first != name) groups.emplace_back(name, sizes());
    groups.back().second.push_back(all.emplace_back(std::ssize(all)));
  }
  groups.emplace_back("GLOBAL", all);
  return groups;
}

/// The score test for coefficients that are linear in `scale`, a function of time.
///
/// Paper: Grambsch and Therneau, Biometrika 81, 1994.
void record_hazards_test(const cox_rows& rows, const cox_rows::risks& fitted, const value& scale,
                         const model_terms& terms, const value& covariance) {
  auto& g = scale.owner();
  const auto pooled = with_term_labels(terms, sum_of_all_sites(g));
  const auto linear = rows.derivatives(fitted, scale);
  const auto score = pooled("time_gradient", linear.gradient),
             mixed = pooled("time_hessian", linear.information);
  const auto variance =
      pooled("time_squared_hessian", rows.derivatives(fitted, scale * scale).information) -
      matmul(matmul(mixed, covariance), mixed);
  values statistics;
  for (const auto& term : tested_terms(terms)) {
    const auto columns = g.integers(term.second);
    const auto own = gather(score, columns);
    statistics.push_back(
        unsqueeze(total(own * solve(gather(gather(variance, columns), columns, 1), own)), 0));
  }
  g.output("hazards_test", concat(statistics, 0));
}

std::vector<std::string> baseline_strata(const model_terms& terms) {
  const auto& strata = terms.formula.strata;
  if (strata.empty()) return {"all"};
  if (strata.size() == 1 && terms.levels.contains(strata[0])) return terms.levels.at(strata[0]);
  throw std::invalid_argument(
      "--grid: a baseline needs at most one column in strata(), with --levels");
}

void record_baseline(const cox_rows& rows, const value& steps, const value& time,
                     const std::vector<double>& grid, std::int64_t strata) {
  auto& g = steps.owner();
  const auto stratum =
      where(rows.event > 0, cast(rows.stratum.value_or(time * 0), element::int64), -1);
  const auto withheld = small_groups(rows.event, stratum, strata);
  const merged_bins bins(count_edges(time, grid, false), std::ssize(grid) + 1,
                         released_groups(stratum, withheld), strata);
  for (const auto& [name, bin] :
       {std::pair{"baseline_min", bins.last}, {"baseline_max", bins.first}})
    g.output(name,
             g.collect(name, where(unsqueeze(withheld, 1) > 0, std::nan(""),
                                   slice(bins.cumulative(steps, bin), 1, 0, std::ssize(grid)))));
}

void record_cox(graph& g, const bundled_options& options) {
  const model_terms terms(options, model_family::survival, false);
  if (terms.columns.empty()) throw std::invalid_argument("--formula: expected a column after ~");
  model_frame frame(g, terms);
  const auto design = frame.design();
  const cox_rows rows(frame, terms,
                      option_choice(options, "ties", {"efron", "breslow"}) == "efron");
  const auto pooled = with_term_labels(terms, sum_of_all_sites(g));
  const auto count = maximum(frame.count(sum_of_all_sites(g)), 1);
  const auto events = g.sum("events", total(rows.event));
  const auto means = pooled("column_sums", total(design, {0})) / count;
  const auto squares = pooled("column_squares", total(design * design, {0})) / count;
  g.output("events", events);
  if (rows.start)
    g.output("ordered_rows", g.sum("ordered_rows", total(cast(*rows.start < rows.time))));
  record_unit_check(design);
  const auto shift = centring_shift(means, squares);
  const auto x = design - g.broadcast(shift);
  const auto risks_at = [&](const value& beta) {
    // A constant changes no ratio, and keeps the exponentials in range.
    const auto average = g.broadcast(total((means - shift) * beta));
    return rows.at(x, frame.plus_offsets(matmul(x, g.broadcast(beta)) - average));
  };
  auto fit = maximise_likelihood(
      options, means * 0, (squares - shift * shift) * events, false, [&](const value& beta) {
        const auto own = rows.derivatives(risks_at(beta));
        return likelihood_derivatives{pooled("gradient", own.gradient),
                                      pooled("hessian", own.information),
                                      g.sum("log_likelihood", *own.log_likelihood)};
      });
  if (options.contains("test-hazards") && !g.is_at_each_site()) {
    const bool logarithm = option_choice(options, "test-hazards", {"identity", "log"}) == "log";
    record_hazards_test(rows, risks_at(fit.beta),
                        logarithm ? log(where(rows.event > 0, rows.time, 1)) : rows.time, terms,
                        fit.covariance);
  }
  if (options.contains("grid") && !g.is_at_each_site()) {
    record_baseline(rows, rows.hazard_steps(risks_at(fit.beta)), frame.response(),
                    parse_grid("grid", option_text(options, "grid")),
                    std::ssize(baseline_strata(terms)));
    g.output("baseline_predictor", total(means * fit.beta));
  }
  if (wants_robust_errors(options))
    fit.make_robust(options, rows.score_residuals(risks_at(fit.beta)), pooled);
  fit.output();
}

void report_hazards_test(const model_terms& terms, const program_outputs& outputs,
                         program_results& results) {
  const auto tested = tested_terms(terms);
  const auto statistics = outputs.numbers("hazards_test", tested.size());
  result_table table{"proportional_hazards", {"term", "chi_squared", "degrees", "p_value"}};
  for (std::size_t i = 0; i < tested.size(); ++i) {
    const auto degrees = static_cast<int>(tested[i].second.size());
    table.rows.push_back({tested[i].first, statistics[i], static_cast<double>(degrees),
                          chi_squared_p(statistics[i], degrees)});
  }
  if (std::isnan(statistics.back()))
    results.warnings.emplace_back(
        "proportional hazards cannot be tested: the event times are too few, or one is 0 for "
        "`log`");
  results.tables.push_back(table);
}

void report_baseline(const model_terms& terms, const program_outputs& outputs,
                     program_results& results) {
  const auto grid = parse_grid("grid", option_text(results.options, "grid"));
  const auto strata = baseline_strata(terms);
  const auto least =
      outputs.numbers("baseline_min", outputs.sites.size() * strata.size() * grid.size());
  const auto most = outputs.numbers("baseline_max", least.size());
  result_table table{"baseline", {"site", "stratum", "time", "hazard", "hazard_min", "hazard_max"}};
  for (std::size_t i = 0; i < least.size(); ++i) {
    const bool exact = most[i] - least[i] <= 1e-12 * most[i];
    table.rows.push_back({outputs.sites[i / grid.size() / strata.size()],
                          strata[i / grid.size() % strata.size()], grid[i % grid.size()],
                          exact ? least[i] : std::nan(""), least[i], exact ? least[i] : most[i]});
  }
  results.facts.emplace_back("baseline_predictor", outputs.number("baseline_predictor"));
  results.tables.push_back(table);
}

void interpret_cox(const program_outputs& outputs, program_results& results) {
  const model_terms terms(results.options, model_family::survival, false);
  if (!report_model_rows(terms, outputs, results)) return;
  results.facts.emplace_back("events", std::round(outputs.number("events")));
  if (results.number("events") < 1) {
    results.failure = "no row has an event in '" + terms.formula.event + "'";
    return;
  }
  if (outputs.has("ordered_rows") && outputs.number("ordered_rows") < results.number("rows")) {
    results.failure = "'" + terms.formula.start + "' is not before '" +
                      terms.formula.response.column + "' in every row";
    return;
  }
  report_unit_check(terms.names(), outputs, results);
  if (!report_coefficients(terms, {.ratio = "hazard_ratio"}, outputs, results)) return;
  const auto likelihoods = outputs.numbers("log_likelihoods", 2);
  const double statistic = 2 * (likelihoods[1] - likelihoods[0]);
  results.facts.emplace_back("log_likelihood", likelihoods[1]);
  results.facts.emplace_back("likelihood_ratio", statistic);
  results.facts.emplace_back("likelihood_ratio_p_value",
                             chi_squared_p(statistic, static_cast<int>(terms.columns.size())));
  results.facts.emplace_back("aic",
                             2 * (static_cast<double>(terms.columns.size()) - likelihoods[1]));
  if (outputs.has("hazards_test")) report_hazards_test(terms, outputs, results);
  if (outputs.has("baseline_min")) report_baseline(terms, outputs, results);
}

}  // namespace

bundled_program cox_program() {
  return analysis_program<cox_program>(
      {"cox", "Cox regression, stratified by site",
       with_regression_options(
           {formula_option(),
            levels_option(),
            {"ties", "NAME", "The method for tied times: `efron` or `breslow`", "efron"},
            iterations_option(),
            tolerance_option(),
            {"test-hazards", "NAME",
             "Test for proportional hazards against a trend in time: `identity` or `log`"},
            {"grid", "GRID",
             "The times of each site's baseline hazard, with which `predict` gives survival"}}),
       nullptr, interpret_cox, record_cox});
}

}  // namespace starling::programs
