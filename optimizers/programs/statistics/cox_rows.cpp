#include "optimizers/programs/statistics/cox_rows.hpp"

#include <numbers>

#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"

namespace starling::programs {

value with_near_ties(const value& x) {
  const auto unit = pow(2, floor(log(maximum(abs(x), 1e-200)) / std::numbers::ln2) - 31);
  return floor(x / unit + 0.5) * unit;
}

cox_rows::cox_rows(model_frame& frame, const model_terms& terms, bool efron)
    : time(with_near_ties(frame.response())), event(frame.event()) {
  if (!terms.formula.start.empty()) start = with_near_ties(frame.variable({terms.formula.start}));
  for (const auto& column : terms.formula.strata) {
    const bool declared = terms.formula.strata.size() == 1 && terms.levels.contains(column);
    const auto own = frame.variable({declared ? column : hashed_column(column)});
    stratum = stratum ? *stratum / std::numbers::pi + own : own;
  }
  weight_ = terms.weights.empty() ? event * 0 + 1 : frame.variable({terms.weights});
  ties_ = maximum(sums(event, risk_set::tied), 1);
  event_weight_ =
      terms.weights.empty() ? event : event * sums(event * weight_, risk_set::tied) / ties_;
  gone_ = efron ? event * sums(event, risk_set::tied_before) / ties_ : event * 0;
}

value cox_rows::sums(const value& x, risk_set over) const {
  return stratum ? sums(x, over, time, time) : risk_sums(x, time, over);
}

value cox_rows::sums(const value& x, risk_set over, const value& times, const value& asked) const {
  return x.owner().record(starling_domain, "RiskSums",
                          {x, times, stratum.value_or(time * 0), asked},
                          {{"over", integer_attribute(static_cast<std::int64_t>(over))}})[0];
}

cox_rows::risks cox_rows::at(const value& x, const value& predictor) const {
  const auto eta = minimum(maximum(predictor, -300), 300);
  const auto risk = weight_ * exp(eta);
  const auto over_risk_set = [&](const value& of) {
    const auto later = sums(of, risk_set::at_risk) - sums(of * event, risk_set::tied) * gone_;
    return start ? later - sums(of, risk_set::at_risk, *start, time) : later;
  };
  const auto all = maximum(over_risk_set(risk), risk * 1e-9);
  return {x, eta, risk, all, over_risk_set(x * risk) / all};
}

value cox_rows::hazard_steps(const risks& now) const {
  return event_weight_ / now.at_risk;
}

value cox_rows::exposure(const risks& now, const value& steps) const {
  const auto so_far =
      sums(steps, risk_set::not_later) - event * sums(steps * gone_, risk_set::tied);
  return now.risk * (start ? so_far - sums(steps, risk_set::not_later, time, *start) : so_far);
}

likelihood_derivatives cox_rows::derivatives(const risks& now, const operand& by_time) const {
  const auto expected = exposure(now, hazard_steps(now) * by_time);
  const auto spread = cross(now.x, now.x * expected);
  return {cross(now.x, event * weight_ * by_time - expected),
          spread - cross(now.means, now.means * (event_weight_ * by_time)),
          total(event * weight_ * now.eta - event_weight_ * log(now.at_risk))};
}

value cox_rows::score_residuals(const risks& now) const {
  const auto steps = hazard_steps(now);
  const auto at_event =
      (now.x - sums(now.means * event, risk_set::tied) / ties_) * (event * weight_);
  return at_event - now.x * exposure(now, steps) + exposure(now, now.means * steps);
}

}  // namespace starling::programs
