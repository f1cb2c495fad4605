#include <cmath>
#include <stdexcept>

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/newton.hpp"

// Proportional hazards with one stratum per site: a risk set never spans sites, so no time leaves.
//
// Paper: Efron, "The Efficiency of Cox's Likelihood Function for Censored Data", JASA 72, 1977.

namespace starling::programs {
namespace {

program_file build_cox(const bundled_options& options) {
  const model_terms terms(options, model_family::survival, false);
  if (terms.columns.empty()) throw std::invalid_argument("--formula: expected a column after ~");
  const bool efron = option_choice(options, "ties", {"efron", "breslow"}) == "efron";
  return compile_for_tables(module("cox", [&](graph& g) {
    model_frame frame(g, terms);
    const auto x = frame.design();
    const auto time = frame.response();
    const auto event = frame.event();
    const auto tied = [&](const value& rows) { return risk_sums(rows, time, risk_set::tied); };
    const auto rows = maximum(frame.count(sum_of_all_sites(g)), 1);
    const auto events = g.sum("events", total(event));
    const auto means = g.sum("column_sums", total(x, {0})) / rows;
    const auto squares = g.sum("column_squares", total(x * x, {0})) / rows;
    g.output("events", events);
    // The l-th of d tied events sees the risk set without the fraction l / d of them.
    const auto gone =
        efron ? event * risk_sums(event, time, risk_set::tied_before) / maximum(tied(event), 1)
              : event * 0;
    maximise_likelihood(options, means * 0, squares * events, false, [&](const value& beta) {
      // A shift changes no ratio, and keeps the exponentials in range.
      const auto shift = g.broadcast(total(means * beta));
      const auto linear = frame.plus_offsets(matmul(x, g.broadcast(beta)) - shift);
      const auto eta = minimum(maximum(linear, -300), 300);
      const auto risk = exp(eta);
      const auto at_risk = [&](const value& of) {
        return risk_sums(of, time) - tied(of * event) * gone;
      };
      const auto all = at_risk(risk);
      const auto mean = at_risk(x * risk) / all;
      const auto expected =
          risk * (risk_sums(event / all, time, risk_set::not_later) - event * tied(gone / all));
      const auto spread = cross(x, x * expected);
      return likelihood_derivatives{g.sum("gradient", cross(x, event - expected)),
                                    g.sum("hessian", spread - cross(mean, mean * event)),
                                    g.sum("log_likelihood", total(event * (eta - log(all))))};
    });
  }));
}

void interpret_cox(const program_outputs& outputs, program_results& results) {
  const model_terms terms(results.options, model_family::survival, false);
  if (!report_model_rows(terms, outputs, results)) return;
  results.facts.emplace_back("events", std::round(outputs.number("events")));
  if (results.number("events") < 1) {
    results.failure = "no row has an event in '" + terms.formula.event + "'";
    return;
  }
  if (!report_coefficients(terms, {.ratio = "hazard_ratio"}, outputs, results)) return;
  const auto likelihoods = outputs.numbers("log_likelihoods", 2);
  const double statistic = 2 * (likelihoods[1] - likelihoods[0]);
  results.facts.emplace_back("log_likelihood", likelihoods[1]);
  results.facts.emplace_back("likelihood_ratio", statistic);
  results.facts.emplace_back("likelihood_ratio_p_value",
                             chi_squared_p(statistic, static_cast<int>(terms.columns.size())));
}

}  // namespace

bundled_program cox_program() {
  return {"cox",
          "Cox regression, stratified by site",
          {formula_option(),
           levels_option(),
           {"ties", "NAME", "The method for tied times: `efron` or `breslow`", "efron"},
           iterations_option(),
           tolerance_option()},
          build_cox,
          interpret_cox};
}

}  // namespace starling::programs
