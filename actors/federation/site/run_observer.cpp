#include "actors/federation/site/run_observer.hpp"

#include <algorithm>
#include <cmath>

namespace starling::actors::federation {

void run_observer::see(const run_event& event) {
  using kind = run_event::kind;
  constexpr std::size_t warnings_max = 64;
  if (event.what == kind::started) {
    ending.reset();
    totals_.clear();
    restart_timing();
  } else if (event.what == kind::ended) {
    ending.emplace(event).text.clear();
  } else if (event.what == kind::warning || event.what == kind::host_lost ||
             event.what == kind::host_rejected) {
    const auto why = event.what == kind::host_lost ? attribution{run_cause::host_lost} : event.why;
    if (warnings.size() < warnings_max && std::ranges::count(warnings, why) == 0)
      warnings.push_back(why);
  }
  if (event.what != kind::round_closed) return;
  round = event.round;
  slowest = event.slowest;
  totals_ = event.phases;
  ++timed_rounds_;
  for (const auto* phase : {"training", "aggregation", "waiting"}) {
    if (totals_.contains(phase))
      phases[phase] = std::max(0.0, totals_[phase] - totals_before_[phase]) / timed_rounds_;
  }
  std::erase_if(curve, [this](const point& one) { return one.round >= round; });
  if (!std::isfinite(event.loss) || round % stride_ != 0) return;
  curve.push_back({round, event.loss, event.accuracy, event.examples});
  while (curve.size() > curve_points_max) {
    stride_ *= 2;
    std::erase_if(curve, [this](const point& one) { return one.round % stride_ != 0; });
  }
}

void run_observer::restart_timing() {
  totals_before_ = totals_;
  timed_rounds_ = 0;
}

host_report host_report::read(const json& report) {
  host_report found{{},
                    report.value("result_record", json()),
                    report.value("stopped_by", "") == "privacy_budget",
                    report.value("left_out", 0) > 0,
                    !report.value("warnings", json()).empty()};
  const auto copy = [&](const json& from, const char* name) {
    if (from.contains(name) && from.at(name).is_number()) found.figures[name] = from.at(name);
  };
  for (const auto* name : {"examples", "rmse"}) copy(report.value("held_out", json()), name);
  for (const auto* name : {"rounds", "examples", "loss", "accuracy"}) copy(report, name);
  if (found.record.is_object()) {
    for (const auto& site : found.record.at("sites")) found.sites.push_back(site.at("host"));
  }
  if (found.figures.contains("rmse")) found.figures.erase("accuracy");
  found.scores = report.contains("scores")
                     ? report.at("scores").get<site_scores>()
                     : site_scores::of_held_out(report.value("held_out", json()));
  return found;
}

}  // namespace starling::actors::federation
