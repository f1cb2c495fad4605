#include "actors/metrics/actor_metrics_driver.hpp"

#include <limits>
#include <string>

namespace starling {

namespace {

void set_figure(prometheus::ClientMetric& metric, std::uint64_t count) {
  metric.counter.value = metric.gauge.value = static_cast<double>(count);
}

void set_figure(prometheus::ClientMetric& metric, const actors::time_histogram& times) {
  const auto& bounds = actors::time_histogram::bounds;
  metric.histogram.sample_sum = times.seconds;
  for (std::size_t i = 0; i < times.counts.size(); ++i) {
    metric.histogram.bucket.push_back(
        {metric.histogram.sample_count += times.counts[i],
         i < bounds.size() ? bounds[i] : std::numeric_limits<double>::infinity()});
  }
}

}  // namespace

std::vector<prometheus::MetricFamily> actor_metrics::Collect() const {
  using actors::actor_figures;
  using enum prometheus::MetricType;
  std::vector<std::pair<std::string, actor_figures>> kinds;
  for (std::size_t i = 0; i < actors::actor_kinds; ++i) {
    const auto kind = static_cast<actors::actor_kind>(i);
    if (const auto figures = figures_of(kind); figures.spawned > 0)
      kinds.emplace_back(traits_of(kind).name, figures);
  }
  if (kinds.empty()) return {};
  const auto family = [&kinds](const char* name, const char* help, prometheus::MetricType type,
                               auto actor_figures::*figure) {
    prometheus::MetricFamily all{name, help, type, {}};
    for (const auto& [kind, figures] : kinds) {
      auto& metric = all.metric.emplace_back();
      metric.label.push_back({"kind", kind});
      set_figure(metric, figures.*figure);
    }
    return all;
  };
  return {
      family("starling_actor_running", "Actors that exist.", Gauge, &actor_figures::running),
      family("starling_actor_failures_total", "Actors that have ended with an error.", Counter,
             &actor_figures::failures),
      family("starling_actor_restarted_total", "Actors that were restarted after a failure.",
             Counter, &actor_figures::restarts),
      family("starling_actor_messages_total", "Messages that actors have handled.", Counter,
             &actor_figures::messages),
      family("starling_actor_mailbox_length", "Messages that wait in the mailboxes.", Gauge,
             &actor_figures::waiting),
      family("starling_actor_mailbox_seconds", "Time in the mailbox, of a sample of the messages.",
             Histogram, &actor_figures::mailbox_time),
      family("starling_actor_handler_seconds", "Time in the handler, of a sample of the messages.",
             Histogram, &actor_figures::handler_time)};
}

}  // namespace starling
