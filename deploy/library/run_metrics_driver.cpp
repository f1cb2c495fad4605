#include "deploy/library/run_metrics_driver.hpp"

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/reports/public_figures.hpp"
#include "actors/metrics/collector_driver.hpp"

namespace starling::deploy {

std::shared_ptr<actors::swarm_metrics> open_metrics(const std::string& swarm,
                                                    const run_wishes& wishes) {
  std::shared_ptr<actors::swarm_metrics> metrics;
  if (wishes.metrics) {
    auto listening = actors::swarm_metrics::listen(*wishes.metrics);
    if (!listening) throw invalid_swarm("--metrics", listening.error());
    metrics = *std::move(listening);
    if (wishes.on_news)
      wishes.on_news({.text = "metrics on port " + std::to_string(metrics->page().port())});
  }
  if (!wishes.collector) return metrics;
  if (!metrics) metrics = std::make_shared<actors::swarm_metrics>();
  if (!wishes.collector->add(swarm, metrics->collectable(), metrics)) {
    throw invalid_swarm("swarm.name", "the collector already has a running swarm named '" + swarm +
                                          "'\nhint: give each swarm its own name");
  }
  return metrics;
}

void count_rounds(actors::swarm_metrics& metrics, const actors::plan& run,
                  actors::run_settings& settings) {
  settings.on_round = [&metrics, next = std::move(settings.on_round), counters = run.counters,
                       hidden = run.options.privacy.hides_test_set()](const round_report& r) {
    metrics.show_totals(*counters);
    metrics.closed(hidden ? actors::without_local_figures(r) : r, counters->restarts.load());
    if (next) next(r);
  };
}

}  // namespace starling::deploy
