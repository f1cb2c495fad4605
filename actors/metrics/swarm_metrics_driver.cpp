#include "actors/metrics/swarm_metrics_driver.hpp"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/metrics/collector_driver.hpp"

namespace starling::actors {
namespace {

using prometheus::Counter;
using prometheus::Gauge;
using prometheus::Histogram;

/// Adds the one metric of a new or known family.
template <class Builder, class... Arguments>
auto& add(Builder builder, prometheus::Registry& to, const char* name, const char* help,
          const prometheus::Labels& labels, Arguments... arguments) {
  return builder.Name(name).Help(help).Register(to).Add(labels, arguments...);
}

}  // namespace

struct swarm_metrics::instruments {
  std::shared_ptr<prometheus::Registry> registry = std::make_shared<prometheus::Registry>();

  Histogram& duration =
      add(prometheus::BuildHistogram(), *registry, "starling_round_duration_seconds",
          "Time from the close of one round to the close of the next.", {},
          Histogram::BucketBoundaries{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1,
                                      2.5, 5, 10, 30, 60, 300, 900, 3600, 14400});
  Counter& rounds = counter("starling_rounds_total", "Rounds closed.");
  Gauge& round =
      gauge("starling_round", "The last round that has closed; it continues after a resume.");
  Gauge& status = gauge("starling_run_status", "0 while running, 1 finished, 2 failed, 3 stopped.");
  Counter& training = phase("training");
  Counter& aggregation = phase("aggregation");
  Counter& waiting = phase("waiting");
  double seconds = 0;
  Gauge* unfinished = nullptr;  ///< Once the run id is known.
  Counter& used = counter("starling_proposals_used_total", "Updates that the rule has used.");
  Counter& rejected =
      counter("starling_proposals_rejected_total", "Updates that were not used; each counts once.");
  Counter& accepted =
      counter("starling_proposals_accepted_total", "Updates included in a round's aggregation.");
  std::array<Counter*, messages::refusal_kinds> refused = by_reason();
  Counter& late =
      counter("starling_proposals_late_total",
              "Updates that arrived after their round closed; not counted as rejected.");
  Counter& repeated =
      counter("starling_proposals_repeated_total", "Duplicate updates; not counted as rejected.");
  /// One gauge per node, once it is known how many there are.
  prometheus::Family<Gauge>& shares =
      prometheus::BuildGauge()
          .Name("starling_counted_ratio")
          .Help("Influence of each node in the last round; 1 as in a plain mean, 0 for none.")
          .Register(*registry);
  std::vector<Gauge*> share_of;
  /// One gauge per metric of the program's own, once it is known.
  prometheus::Family<Gauge>& own = prometheus::BuildGauge()
                                       .Name("starling_metric")
                                       .Help("Latest value of each custom metric.")
                                       .Register(*registry);
  Counter& failed =
      counter("starling_combinations_failed_total", "Aggregations that failed, summed over nodes.");
  Counter& bytes =
      counter("starling_link_bytes_total", "Encoded size of all messages sent, by link kind.",
              {{"kind", "in_process"}});
  Gauge& loss = gauge("starling_loss", "Latest held-out loss of the honest nodes' mean model.");
  Gauge& accuracy =
      gauge("starling_accuracy_ratio", "Latest held-out accuracy of the honest nodes' mean model.");
  Gauge& live_nodes =
      gauge("starling_live_nodes", "Nodes that were running when the last round closed.");
  Gauge& guarantee_lost =
      gauge("starling_guarantee_lost",
            "1 while most nodes suspect more Byzantine peers than the rule tolerates, else 0.");
  Counter& committed =
      counter("starling_rounds_committed_total", "Closed rounds whose model the nodes agreed on.");
  Gauge& term = gauge("starling_vote_term",
                      "Voting attempt that decided the last round's model; 0 without voting.");
  Counter& restarts =
      counter("starling_actor_restarts_total", "Node actors restarted by their supervisor.");
  Counter& sharded = counter("starling_sharded_rounds_total",
                             "Rounds closed by sharded aggregation, summed over nodes.");
  Counter& disputed = counter("starling_shards_disputed_total",
                              "Shards taken as the median of their owners' differing results.");
  Counter& replaced = counter("starling_shard_owners_replaced_total",
                              "Shard owners passed over in a round, summed over nodes.");
  Counter& secure_sums =
      counter("starling_secure_sums_total", "Sums of buckets that were unmasked in this process.");
  Counter& secure_missing = counter("starling_secure_sums_missing_total",
                                    "Sums of buckets that were given up in this process.");
  Counter& secure_dropouts =
      counter("starling_secure_dropouts_total", "Members whose update an unmasked sum lacks.");
  Counter& secure_rejected = counter("starling_secure_packets_rejected_total",
                                     "Invalid or inconsistent packets of secure sums.");
  Counter& secure_clipped = counter("starling_secure_values_clipped_total",
                                    "Elements of updates outside secure_aggregation.range.");
  Gauge& server_state = gauge("starling_server_state_bytes",
                              "The most server optimizer state that one node has held.");
  Gauge* epsilon = nullptr;        ///< Only in a private run.
  std::array<Gauge*, 4> search{};  ///< Only in a shared search.
  Gauge& build_info = gauge("starling_build_info", "Always 1; the version is in the label.",
                            {{"version", STARLING_VERSION}});

  std::shared_ptr<metric_sources> sources = std::make_shared<metric_sources>();
  std::unique_ptr<metrics_page> page;

  explicit instruments(std::unique_ptr<metrics_page> on) : page(std::move(on)) {
    loss.Set(std::numeric_limits<double>::quiet_NaN());
    accuracy.Set(std::numeric_limits<double>::quiet_NaN());
    build_info.Set(1);
    sources->add(registry);
    if (page) page->show(sources);
  }

  Counter& counter(const char* name, const char* help, const prometheus::Labels& labels = {}) {
    return add(prometheus::BuildCounter(), *registry, name, help, labels);
  }
  Gauge& gauge(const char* name, const char* help, const prometheus::Labels& labels = {}) {
    return add(prometheus::BuildGauge(), *registry, name, help, labels);
  }
  void show(const search_counts& counts) {
    if (search[0] == nullptr) {
      search = {
          &gauge("starling_search_evaluations", "Calls of the objective, also before a resume."),
          &gauge("starling_search_failed_evaluations", "Calls that failed or took too long."),
          &gauge("starling_search_checks", "Calls that repeated a value of another host."),
          &gauge("starling_search_budget", "The calls that the search may make; 0 for any.")};
    }
    const std::array values{counts.evaluations, counts.failed, counts.checks, counts.budget};
    for (std::size_t i = 0; i < search.size(); ++i) search[i]->Set(static_cast<double>(values[i]));
  }
  Counter& phase(const char* name) {
    return counter("starling_phase_seconds_total",
                   "Time of the closed rounds by phase, summed over this process's members.",
                   {{"phase", name}});
  }

  /// One counter per reason from the start: a rate over a series that appears late is wrong.
  /// Null for late and repeated updates, which have counters of their own.
  std::array<Counter*, messages::refusal_kinds> by_reason() {
    std::array<Counter*, messages::refusal_kinds> out{};
    for (std::size_t i = 0; i < out.size(); ++i) {
      if (is_unused(static_cast<messages::refusal>(i))) continue;
      out[i] = &counter("starling_proposals_refused_total",
                        "Updates rejected or down-weighted, by reason.",
                        {{"reason", std::string(messages::refusal_names[i])}});
    }
    return out;
  }
};

swarm_metrics::swarm_metrics(std::unique_ptr<instruments> parts) : instruments_(std::move(parts)) {}
swarm_metrics::swarm_metrics() : swarm_metrics(std::make_unique<instruments>(nullptr)) {}

swarm_metrics::~swarm_metrics() = default;

messages::result<std::unique_ptr<swarm_metrics>, std::string> swarm_metrics::listen(
    const std::string& host_port, const std::string& token) {
  auto page = metrics_page::listen(host_port, token);
  if (!page) return messages::failure{page.error()};
  auto parts = std::make_unique<instruments>(*std::move(page));
  return std::unique_ptr<swarm_metrics>(new swarm_metrics(std::move(parts)));
}

void swarm_metrics::closed(const round_report& report, std::uint64_t restarts) {
  auto& to = *instruments_;
  to.duration.Observe(report.seconds);
  to.accepted.Increment(static_cast<double>(report.accepted));
  to.used.Increment(static_cast<double>(report.used.value_or(report.accepted)));
  to.rejected.Increment(static_cast<double>(report.rejected()));
  for (std::size_t i = 0; i < report.refused.size(); ++i) {
    if (is_unused(static_cast<messages::refusal>(i))) continue;
    to.refused[i]->Increment(static_cast<double>(report.refused[i]));
  }
  to.late.Increment(static_cast<double>(late(report.refused)));
  to.repeated.Increment(static_cast<double>(repeated(report.refused)));
  for (std::size_t i = 0; i < report.counted.size(); ++i) {
    if (i == to.share_of.size()) {
      to.share_of.push_back(&to.shares.Add({{"node", std::to_string(i)}}));
    }
    // Particles follow the best claim: that the others have no weight says nothing about them.
    to.share_of[i]->Set(report.evaluations > 0 ? std::numeric_limits<double>::quiet_NaN()
                                               : report.counted[i].influence());
  }
  for (const auto& [name, value] : report.metrics) to.own.Add({{"name", name}}).Set(value);
  to.failed.Increment(static_cast<double>(report.failed));
  to.bytes.Increment(
      static_cast<double>(report.hosts.empty() ? report.bytes : report.bytes_encoded));
  if (!std::isnan(report.loss)) to.loss.Set(report.loss);
  if (!std::isnan(report.accuracy)) to.accuracy.Set(report.accuracy);
  if (!std::isnan(report.epsilon)) {
    if (to.epsilon == nullptr) {
      to.epsilon = &to.gauge("starling_privacy_epsilon",
                             "Privacy loss of this process's data, over all runs in its ledger.",
                             {{"noise", report.seeded_noise ? "seeded_not_private" : "secret"}});
    }
    to.epsilon->Set(report.epsilon);
  }
  if (report.search) to.show(*report.search);
  to.guarantee_lost.Set(report.guarantee_lost ? 1 : 0);
  to.committed.Increment(report.committed.empty() ? 0 : 1);
  to.term.Set(static_cast<double>(report.term));
  to.live_nodes.Set(static_cast<double>(report.live_nodes - report.live_elsewhere));
  to.restarts.Increment(static_cast<double>(restarts) - to.restarts.Value());
  to.seconds += report.seconds;
  to.waiting.Increment(std::max(
      0.0, to.seconds - to.training.Value() - to.aggregation.Value() - to.waiting.Value()));
  if (!report.run_id.empty() && to.unfinished == nullptr) {
    to.gauge("starling_run_info", "Always 1; the run id is in the label.", {{"run", report.run_id}})
        .Set(1);
    to.unfinished = &to.gauge("starling_run_unfinished", "1 until the run has finished or failed.",
                              {{"run", report.run_id}});
    to.unfinished->Set(1);
  }
  to.round.Set(static_cast<double>(report.round));
  to.rounds.Increment();
}

void swarm_metrics::show_totals(const run_counters& totals) {
  auto& to = *instruments_;
  const auto raise = [](Counter& shown, std::uint64_t total) {
    shown.Increment(static_cast<double>(total) - shown.Value());
  };
  const auto raise_time = [](Counter& shown, std::int64_t nanoseconds) {
    shown.Increment(std::max(0.0, static_cast<double>(nanoseconds) / 1e9 - shown.Value()));
  };
  raise_time(to.training, totals.phases.training);
  raise_time(to.aggregation, totals.phases.busy - totals.phases.training);
  raise(to.sharded, totals.sharded_rounds);
  raise(to.disputed, totals.shards_disputed);
  raise(to.replaced, totals.shard_owners_replaced);
  raise(to.secure_sums, totals.buckets_summed);
  raise(to.secure_missing, totals.buckets_missing);
  raise(to.secure_dropouts, totals.bucket_dropouts);
  raise(to.secure_rejected, totals.bucket_packets_rejected);
  raise(to.secure_clipped, totals.bucket_values_clipped);
  to.server_state.Set(static_cast<double>(totals.server_state_bytes));
}

const metrics_page& swarm_metrics::page() const {
  return *instruments_->page;
}

void swarm_metrics::show(std::shared_ptr<prometheus::Collectable> more) {
  instruments_->sources->add(std::move(more));
}

std::shared_ptr<prometheus::Collectable> swarm_metrics::collectable() const {
  return instruments_->sources;
}

void swarm_metrics::ended(const run_result& result) {
  if (instruments_->unfinished != nullptr && result.stopped_by != stop_reason::interrupted)
    instruments_->unfinished->Set(0);
  instruments_->status.Set(result.succeeded()                              ? 1
                           : result.stopped_by == stop_reason::interrupted ? 3
                                                                           : 2);
}

}  // namespace starling::actors
