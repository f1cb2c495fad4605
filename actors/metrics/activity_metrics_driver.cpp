#include "actors/metrics/activity_metrics_driver.hpp"

#include <chrono>
#include <condition_variable>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/update_tally.hpp"

namespace starling::actors {

namespace {

using prometheus::MetricFamily;
using prometheus::MetricType;

double in_seconds(messages::duration time) {
  return std::chrono::duration<double>(time).count();
}

double unix_time_of(messages::time_point time) {
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  return in_seconds(wall - (std::chrono::steady_clock::now() - time));
}

void add_series(MetricFamily& family, std::vector<prometheus::ClientMetric::Label> labels,
                double value) {
  auto& metric = family.metric.emplace_back();
  metric.label = std::move(labels);
  metric.counter.value = metric.gauge.value = value;
}

MetricFamily lone_gauge(const char* name, const char* help, double value) {
  MetricFamily family{name, help, MetricType::Gauge, {}};
  add_series(family, {}, value);
  return family;
}

}  // namespace

activity_metrics::activity_metrics(const plan& run)
    : counters_(run.counters),
      home_(run.counters->updates ? run.home : nullptr),
      presence_(run.presence),
      is_tree_(run.graph && run.graph->aggregators() > 0),
      activity_(std::chrono::steady_clock::now()) {
  for (const auto& host : run.options.hosts.list) {
    names_.push_back(host.name);
    first_nodes_.push_back(first_nodes_.back() + static_cast<std::uint32_t>(host.nodes));
  }
}

peer_state activity_metrics::state_of(std::size_t host) const {
  const auto& tally = *counters_->updates;
  const auto link = tally.link_to(host);
  if (link == update_tally::link::closed) return peer_state::gone;
  if (link == update_tally::link::transferring) return peer_state::transferring;
  const auto work = tally.work.load();
  for (auto node = first_nodes_[host]; work && node < first_nodes_[host + 1]; ++node) {
    if (work->working({node})) return peer_state::computing;
  }
  if (link == update_tally::link::idle) return peer_state::idle;
  return presence_->gone(host) ? peer_state::gone : peer_state::unknown;
}

activity_sample activity_metrics::look() const {
  const auto& phases = counters_->phases;
  activity_sample sample{phases.training_now > 0, phases.busy_now > 0};
  if (!home_) return sample;
  const auto& hosts = counters_->updates->hosts();
  const bool has_begun = counters_->updates->has_begun();
  sample.peers.resize(hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (i == home_->here()) continue;
    auto& peer = sample.peers[i];
    peer.state = state_of(i);
    const bool is_spared =
        presence_->gone(i) && !presence_->held() && !(is_tree_ && i == home_->root());
    peer.is_awaited =
        has_begun ? hosts[i].awaited_by > 0 && !is_spared : peer.state == peer_state::gone;
  }
  return sample;
}

void activity_metrics::sample_until(const std::stop_token& stop) {
  // Not a round number, so that it does not keep meeting the same part of a regular round.
  constexpr auto period = std::chrono::milliseconds(47);
  std::mutex idle;
  std::condition_variable_any stopped;
  std::unique_lock waiting(idle);
  do {
    const auto sample = look();
    const std::scoped_lock lock(mutex_);
    activity_.add(sample, std::chrono::steady_clock::now());
  } while (!stopped.wait_for(waiting, stop, period, [&] { return stop.stop_requested(); }));
  const std::scoped_lock lock(mutex_);
  activity_.add({}, std::chrono::steady_clock::now());
}

void activity_metrics::close_round() {
  const std::scoped_lock lock(mutex_);
  activity_.close_round(std::chrono::steady_clock::now());
}

std::vector<MetricFamily> activity_metrics::Collect() const {
  const auto seen = [this] {
    const std::scoped_lock lock(mutex_);
    return activity_;
  }();
  MetricFamily now{"starling_phase", "1 for what this process does now.", MetricType::Gauge, {}};
  MetricFamily totals{"starling_phase_wall_seconds_total",
                      "Elapsed time by phase, including the open round.",
                      MetricType::Counter,
                      {}};
  for (std::size_t i = 0; i < run_phase_names.size(); ++i) {
    const auto phase = static_cast<run_phase>(i);
    const std::string name(run_phase_names[i]);
    add_series(now, {{"phase", name}}, seen.phase() == phase ? 1 : 0);
    add_series(totals, {{"phase", name}}, in_seconds(seen.time_in(phase)));
  }
  std::vector all{
      std::move(now), std::move(totals),
      lone_gauge("starling_phase_start_timestamp_seconds", "When the present phase began.",
                 unix_time_of(seen.phase_began())),
      lone_gauge("starling_round_start_timestamp_seconds",
                 "When the last round closed, or else when the run began.",
                 unix_time_of(seen.round_began())),
      lone_gauge("starling_working", "1 while this host or a peer computes or transfers.",
                 seen.has_work() ? 1 : 0)};
  if (!home_) return all;
  add_peers(seen, all);
  add_updates(all);
  std::erase_if(all, [](const MetricFamily& family) { return family.metric.empty(); });
  return all;
}

void activity_metrics::add_peers(const activity& seen, std::vector<MetricFamily>& all) const {
  MetricFamily states{
      "starling_peer_state", "1, with what the peer does in the label.", MetricType::Gauge, {}};
  MetricFamily since{"starling_peer_awaited_since_timestamp_seconds",
                     "Since when this host waits for the peer; absent if it does not.",
                     MetricType::Gauge,
                     {}};
  MetricFamily waited{"starling_peer_waited_seconds_total",
                      "Time that this host has waited for the peer.",
                      MetricType::Counter,
                      {}};
  for (std::size_t i = 0; i < seen.peers().size(); ++i) {
    const auto& peer = seen.peers()[i];
    if (i == home_->here() || (!home_->speaks_with(i) && peer.waited.count() == 0)) continue;
    const std::string state(peer_state_names[static_cast<std::size_t>(peer.state)]);
    add_series(states, {{"host", names_[i]}, {"state", state}}, 1);
    add_series(waited, {{"host", names_[i]}}, in_seconds(peer.waited));
    if (peer.awaited_since)
      add_series(since, {{"host", names_[i]}}, unix_time_of(*peer.awaited_since));
  }
  all.insert(all.end(), {states, since, waited});
}

void activity_metrics::add_updates(std::vector<MetricFamily>& all) const {
  const auto& hosts = counters_->updates->hosts();
  const auto add = [&](const char* name, const char* help, auto update_tally::of_host::*count) {
    auto& family = all.emplace_back(MetricFamily{name, help, MetricType::Counter, {}});
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      if (hosts[i].expected > 0 || home_->speaks_with(i))
        add_series(family, {{"host", names_[i]}}, static_cast<double>(hosts[i].*count));
    }
  };
  using counts = update_tally::of_host;
  add("starling_updates_expected_total", "Updates of a host that rounds here have expected.",
      &counts::expected);
  add("starling_updates_missed_total", "Updates of a host that rounds here have closed without.",
      &counts::missed);
  add("starling_updates_rejected_total", "Updates of a host that were rejected here.",
      &counts::rejected);
  add("starling_rounds_missed_total", "Rounds that have closed here without an update of a host.",
      &counts::rounds_missed);
}

}  // namespace starling::actors
