// The events of a run.
#include <algorithm>

#include "deploy/library/whole_run.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

void whole_run::emit(const run_event& event) const {
  if (wishes_.on_event) wishes_.on_event(event);
}

void whole_run::start_events() {
  if (!wishes_.on_event) return;
  wishes_.on_event = [to = std::move(wishes_.on_event),
                      host = wishes_.host ? wishes_.host->name : ""](run_event event) {
    event.host = host;
    to(event);
  };
  wishes_.on_news = [show = std::move(wishes_.on_news),
                     to = wishes_.on_event](const run_news& news) {
    if (show) show(news);
    to(event_of(news));
  };
  emit({run_event::kind::started});
}

void whole_run::emit_rounds(actors::run_settings& settings) {
  if (!wishes_.on_event) return;
  const auto counters = ready_.run.counters;
  if (!settings.virtual_time) counters->phases.clock = transports::now;
  settings.on_round = [this, counters, next = std::move(settings.on_round), seconds = 0.0,
                       waited = 0.0](const round_report& report) mutable {
    if (next) next(report);
    auto event = closing_event(report);
    const double busy = static_cast<double>(counters->phases.busy) / 1e9;
    const double training = static_cast<double>(counters->phases.training) / 1e9;
    seconds += report.seconds;
    waited = std::max(waited, seconds - busy);  // `busy` may include some of the next round
    event.phases = {{"training", training},
                    {"aggregation", std::max(0.0, busy - training)},
                    {"waiting", waited}};
    event.slowest = report.slowest_host;
    emit(event);
  };
  emit({.what = run_event::kind::working, .round = ready_.run.rounds_before()});
}

void whole_run::emit_ending(const run_result& result, run_cause diagnosed) const {
  auto ending = ending_event(result);
  if (diagnosed == run_cause::diverged && !result.succeeded()) ending.why = {diagnosed};
  if (diagnosed != run_cause::unspecified && result.succeeded())
    emit({.what = run_event::kind::warning, .why = {diagnosed}, .text = result.diagnosis});
  emit(ending);
}

}  // namespace starling::deploy
