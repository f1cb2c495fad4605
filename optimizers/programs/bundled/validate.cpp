#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/cox_rows.hpp"
#include "optimizers/programs/statistics/glm_rows.hpp"
#include "optimizers/programs/statistics/merged_bins.hpp"

namespace starling::programs {

// How well a fitted model predicts the sites' rows.
namespace {

/// For the pooled AUC: cells of equal width on the logit scale, from -10 to 10.
constexpr std::int64_t score_cells = 1000;

model_terms validated_terms(const bundled_options& options) {
  if (!options.contains("formula") || options.contains("model") == options.contains("coefficients"))
    throw std::invalid_argument("expected --model, or --formula with --coefficients");
  const bool cox = !option_formula(options).event.empty();
  model_terms terms(options, cox ? model_family::survival : option_family(options), !cox);
  if (!terms.formula.failures.empty() || !terms.formula.start.empty())
    throw std::invalid_argument(
        "a validation needs one outcome for each row: no cbind() or start times");
  if (terms.has_log_link)
    throw std::invalid_argument("a validation needs the logit link, with which it recalibrates");
  return terms;
}

value validated_coefficients(graph& g, const model_terms& terms, const bundled_options& options) {
  try {
    if (options.contains("model"))
      return g.broadcast_output(option_text(options, "model") + ".beta");
  } catch (const std::out_of_range&) {
    throw std::invalid_argument("--model: expected results, or an earlier analysis of the study");
  }
  const auto beta = parse_numbers("coefficients", option_text(options, "coefficients"));
  if (beta.size() != terms.columns.size())
    throw std::invalid_argument("--coefficients: expected " + std::to_string(terms.columns.size()) +
                                " numbers");
  return g.constant({std::ssize(beta)}, beta);
}

std::vector<double> risk_edges(const bundled_options& options) {
  auto edges = parse_grid("risks", option_text(options, "risks"));
  if (edges.front() <= 0 || edges.back() >= 1)
    throw std::invalid_argument("--risks: expected numbers between 0 and 1");
  return edges;
}

void output_sum(const std::string& name, const value& own) {
  own.owner().output(name, own.owner().sum(name, own));
}

void record_pairs(const value& score, const value& time, const value& stratum, const value& event) {
  output_sum("pairs", total(score.owner().record(starling_domain, "Concordance",
                                                 {with_near_ties(score), time, stratum, event})[0],
                            {0}));
}

void record_risk_groups(const value& risk, const value& y, const std::vector<double>& edges) {
  auto& g = risk.owner();
  const auto ones = y * 0 + 1;
  const auto outcome = cast(y, element::int64);
  const merged_bins bins(count_edges(risk, edges, true), std::ssize(edges) + 1, outcome, 2);
  output_sum("risk_rows_min", bins.cumulative(ones, bins.last));
  output_sum("risk_rows_max", bins.cumulative(ones, bins.first));
  output_sum("risk_sums", total(bins.cumulative(risk, bins.last), {0}));
  const auto bounds = bins.refine(risk, edges);
  const auto histogram = [&](const char* name, const value& bound) {
    const auto p = minimum(maximum(where(is_nan(bound), 0, bound), 5e-5), 1 - 5e-5);
    const auto cell = cast((log(p / (1 - p)) / 20 + 0.5 + y) * score_cells, element::int64);
    return split(g.sum(name, sum_by(ones, cell, 2 * score_cells)), 0, 2);
  };
  const auto low = histogram("scores_min", bounds.first),
             high = histogram("scores_max", bounds.second);
  const auto pairs = total(low[0]) * total(low[1]);
  g.output("auc_min", total(low[1] * (cumsum(high[0], 0) - high[0])) / pairs);
  g.output("auc_max", total(high[1] * cumsum(low[0], 0)) / pairs);
}

/// Fits the outcome to the model's linear predictor.
void record_recalibration(const bundled_options& options, const value& magnitudes,
                          const std::function<likelihood_derivatives(const value&)>& at) {
  auto& g = magnitudes.owner();
  maximise_likelihood(options, magnitudes * 0, magnitudes, false, [&](const value& beta) {
    const auto own = at(g.broadcast(beta));
    return likelihood_derivatives{g.sum("gradient", own.gradient),
                                  g.sum("hessian", own.information),
                                  g.sum("log_likelihood", *own.log_likelihood)};
  }).output();
}

value record_validate_inexactness(graph& g, const bundled_options& options) {
  const auto terms = validated_terms(options);
  model_frame frame(g, terms);
  const glm_rows rows(frame, terms);
  if (terms.family != model_family::binomial) return total(g.data(complete_rows_slot).ones()) * 0;
  const auto risk = rows.mean(rows.predictor(validated_coefficients(g, terms, options)));
  const auto edges = risk_edges(options);
  const merged_bins bins(count_edges(risk, edges, true), std::ssize(edges) + 1,
                         cast(rows.y, element::int64), 2);
  return inexactness(g.scalar(0), bins.merged_rows());
}

void record_validate(graph& g, const bundled_options& options) {
  const auto terms = validated_terms(options);
  model_frame frame(g, terms);
  const glm_rows rows(frame, terms);
  const auto count = maximum(frame.count(sum_of_all_sites(g)), 1);
  const auto eta = rows.predictor(validated_coefficients(g, terms, options));
  if (terms.family == model_family::survival) {
    const cox_rows times(frame, terms, true);
    const auto x = unsqueeze(eta - g.broadcast(g.sum("predictor_sum", total(eta)) / count), 1);
    output_sum("events", total(times.event));
    record_pairs(eta, times.time, times.stratum.value_or(times.time * 0), times.event);
    return record_recalibration(options, unsqueeze(count, 0), [&](const value& beta) {
      return times.derivatives(times.at(x, matmul(x, beta)));
    });
  }
  const auto& y = rows.y;
  const auto mu = rows.mean(eta);
  output_sum("observed", total(y));
  output_sum("expected", total(mu));
  output_sum("squared_errors", total(pow(y - mu, 2)));
  if (terms.family != model_family::binomial) return;
  record_pairs(eta, 1 - y, y * 0, y);
  record_risk_groups(mu, y, risk_edges(options));
  const auto x = concat({unsqueeze(y * 0 + 1, 1), unsqueeze(eta, 1)}, 1);
  record_recalibration(options, count + g.zeros({2}), [&](const value& beta) {
    const auto refitted = matmul(x, beta);
    const auto p = rows.mean(refitted);
    return likelihood_derivatives{cross(x, y - p), cross(x, x * rows.variance(p)),
                                  rows.deviance(refitted) / -2};
  });
}

/// Joins the risk groups that a site has merged, so that every count is exact.
void report_calibration(const program_outputs& outputs, program_results& results) {
  auto edges = risk_edges(results.options);
  edges.push_back(1);
  const auto n = edges.size();
  const auto least = outputs.numbers("risk_rows_min", 2 * n),
             most = outputs.numbers("risk_rows_max", 2 * n),
             risks = outputs.numbers("risk_sums", n);
  result_table table{"calibration",
                     {"risk_from", "risk_to", "rows", "events", "observed", "predicted"}};
  double from = 0, earlier_rows = 0, earlier_events = 0, earlier_risks = 0;
  for (std::size_t i = 0; i < n; ++i) {
    const double rows = least[i] + least[n + i] - earlier_rows,
                 events = least[n + i] - earlier_events;
    if (least[i] != most[i] || least[n + i] != most[n + i]) continue;
    if (rows > 0)
      table.rows.push_back(
          {from, edges[i], rows, events, events / rows, (risks[i] - earlier_risks) / rows});
    from = edges[i];
    earlier_rows += rows;
    earlier_events += events;
    earlier_risks = risks[i];
  }
  results.tables.push_back(table);
  if (least != most)
    results.warnings.emplace_back(
        "sites have merged risk groups with few rows; --by-site gives each site's own groups");
}

void interpret_validate(const program_outputs& outputs, program_results& results) {
  auto terms = validated_terms(results.options);
  if (!report_model_rows(terms, outputs, results)) return;
  result_table measures{"validation", {"measure", "value", "value_min", "value_max"}};
  const auto add = [&](const char* name, double x) { measures.rows.push_back({name, x, x, x}); };
  const bool cox = terms.family == model_family::survival,
             binomial = terms.family == model_family::binomial;
  if (cox || binomial) {
    const auto pairs = outputs.numbers("pairs", 2);
    add(cox                         ? "concordance"
        : outputs.sites.size() == 1 ? "auc"
                                    : "auc_within_sites",
        pairs[0] / pairs[1]);
    if (binomial && outputs.sites.size() > 1) {
      const double low = outputs.number("auc_min"), high = outputs.number("auc_max");
      measures.rows.push_back({"auc", (low + high) / 2, low, high});
    }
    terms.columns = {{"slope", {}}};
    if (binomial) terms.columns.insert(terms.columns.begin(), {"Intercept", {}});
    if (program_results refit{results.program, results.options};
        report_coefficients(terms, {}, outputs, refit)) {
      results.tables.emplace_back(refit.tables[0]).name = "recalibration";
    } else {
      results.warnings.push_back("there is no calibration slope: " +
                                 refit.failure.substr(0, refit.failure.find(';')));
    }
  }
  if (cox) {
    results.facts.emplace_back("events", outputs.number("events"));
  } else {
    add(binomial ? "brier_score" : "mean_squared_error",
        outputs.number("squared_errors") / results.number("rows"));
    add("observed_to_expected", outputs.number("observed") / outputs.number("expected"));
  }
  results.tables.insert(results.tables.begin(), measures);
  if (binomial) report_calibration(outputs, results);
}

}  // namespace

void add_model_options(const bundled_origin& model, bundled_options& to) {
  if (model.name != "glm" && model.name != "cox")
    throw std::invalid_argument("expected a model of glm or cox, found " + model.name);
  for (const auto* name :
       {"formula", "columns", "family", "levels", study_levels, "derive", "missing"}) {
    const auto own = option_values(model.options, name);
    if (!own.empty()) to[name].insert(to[name].begin(), own.begin(), own.end());
  }
}

void add_fitted_model(const program_results& fitted, bundled_options& to) {
  if (!fitted.failure.empty())
    throw std::invalid_argument("the model's run failed: " + fitted.failure);
  add_model_options({fitted.program, fitted.options}, to);
  auto& text = to["coefficients"].emplace_back();
  for (const double beta : fitted.table("coefficients").numbers("estimate"))
    text.append(text.empty() ? "" : ",") += number_text(beta);
}

bundled_program validate_program() {
  auto formula = formula_option();
  formula.kind = option_description::use::optional;
  return analysis_program<validate_program>(
      {"validate",
       "AUC or concordance, and calibration, of a fitted model on the sites' rows",
       {{"model", "NAME", "The JSON of a run of `glm` or `cox`; in a study, an earlier analysis"},
        formula,
        {"coefficients", "A,B",
         "With `--formula`, instead of `--model`: those of a published model"},
        {"family", "NAME", "That of `--formula`", "gaussian"},
        levels_option(),
        dot_columns_option(),
        {"risks", "GRID", "The edges between the groups of the calibration table", "0.1:0.9:0.1"},
        iterations_option(),
        tolerance_option()},
       nullptr,
       interpret_validate,
       record_validate,
       record_validate_inexactness});
}

}  // namespace starling::programs
